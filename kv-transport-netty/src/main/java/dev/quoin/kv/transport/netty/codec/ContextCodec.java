package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a request context: the remaining time, followed by the optional fields whose flags are
 * set in the frame header.
 *
 * <pre>
 * +-----------------+- - - - - - - - - - - - - - - - - - - - - - - - - - - - - -+
 * | remaining       | session  sequence  acknowledged | principal | trace | …
 * | varint, in µs   | 8 bytes  varint    varint       | text      | text  |
 * +-----------------+- - - - - - - - - - - - - - - - - - - - - - - - - - - - - -+
 *                     flag 1                          | flag 2    | flag 4
 *
 *   - - - - - - - - - - - - - - - - - - - - - -+
 *   … | read token | epoch  | hops   | stamp   |
 *     | bytes      | varint | varint | 8 bytes |
 *   - - - - - - - - - - - - - - - - - - - - - -+
 *     | flag 8     | 16     | 32     | 64
 * </pre>
 *
 * <p>Flag 128 marks a validated read, and has no field.
 */
final class ContextCodec {
  private static final int SESSION = 1;
  private static final int PRINCIPAL = 2;
  private static final int TRACE = 4;
  private static final int READ_TOKEN = 8;
  private static final int MAP_EPOCH = 16;
  private static final int HOPS = 32;
  private static final int STAMP = 64;
  private static final int VALIDATED = 128;
  private static final int KNOWN = 255;

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long MAX_MICROS = Long.MAX_VALUE / NANOS_PER_MICRO;

  private ContextCodec() {}

  static int flags(RequestContext context) {
    int flags = 0;
    if (context.session() != 0 || context.sequence() != 0 || context.acknowledged() != 0) {
      flags |= SESSION;
    }
    if (context.principal() != null) {
      flags |= PRINCIPAL;
    }
    if (context.trace() != null) {
      flags |= TRACE;
    }
    if (context.readToken() != null) {
      flags |= READ_TOKEN;
    }
    if (context.mapEpoch() != 0) {
      flags |= MAP_EPOCH;
    }
    if (context.hops() != 0) {
      flags |= HOPS;
    }
    if (context.stamp() != RequestContext.NO_STAMP) {
      flags |= STAMP;
    }
    if (context.isValidated()) {
      flags |= VALIDATED;
    }
    return flags;
  }

  /** Writes the fields selected by {@link #flags}. An expired deadline is written as 1 µs. */
  static void write(FrameWriter out, RequestContext context, int flags, long nowNanos) {
    out.varLong(Math.max(1, context.remainingNanos(nowNanos) / NANOS_PER_MICRO));
    if (flags == 0) {
      return;
    }
    if ((flags & SESSION) != 0) {
      out.fixedLong(context.session());
      out.varLong(context.sequence());
      out.varLong(context.acknowledged());
    }
    String principal = context.principal();
    if (principal != null) {
      out.text(principal);
    }
    String trace = context.trace();
    if (trace != null) {
      out.text(trace);
    }
    Bytes readToken = context.readToken();
    if (readToken != null) {
      out.bytes(readToken);
    }
    if ((flags & MAP_EPOCH) != 0) {
      out.varLong(context.mapEpoch());
    }
    if ((flags & HOPS) != 0) {
      out.varInt(context.hops());
    }
    if ((flags & STAMP) != 0) {
      out.fixedLong(context.stamp());
    }
  }

  static RequestContext read(FrameReader in, long nowNanos) {
    int flags = in.flags(KNOWN);
    long micros = in.varLong();
    if (micros < 0 || micros > MAX_MICROS) {
      micros = MAX_MICROS;
    }
    long deadline = nowNanos + micros * NANOS_PER_MICRO;
    if (flags == 0) {
      return RequestContext.until(deadline);
    }
    boolean hasSession = (flags & SESSION) != 0;
    long session = hasSession ? in.fixedLong() : RequestContext.NO_SESSION;
    long sequence = hasSession ? in.varLong() : 0;
    long acknowledged = hasSession ? in.varLong() : 0;
    @Nullable String principal = (flags & PRINCIPAL) != 0 ? in.text() : null;
    @Nullable String trace = (flags & TRACE) != 0 ? in.text() : null;
    @Nullable Bytes readToken = (flags & READ_TOKEN) != 0 ? in.bytes() : null;
    long epoch = (flags & MAP_EPOCH) != 0 ? in.varLong() : 0;
    int hops = (flags & HOPS) != 0 ? in.varInt() : 0;
    long stamp = (flags & STAMP) != 0 ? in.fixedLong() : RequestContext.NO_STAMP;
    return new RequestContext(
        deadline,
        session,
        sequence,
        acknowledged,
        principal,
        trace,
        readToken,
        epoch,
        hops,
        stamp,
        (flags & VALIDATED) != 0);
  }
}
