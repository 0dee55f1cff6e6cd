package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import org.jspecify.annotations.Nullable;

/**
 * Encodes watches.
 *
 * <pre>
 * request      fields
 * 23 watch     keyspace, range, token (bytes), flags (1 previous values, 2 expiries),
 *              wait time (varint, ms)
 *
 * response     fields
 * 20 changes   keyspace number (varint), part count (varint), parts
 * 28 changes   the same with an expiry (64-bit varint, ms since 1970) after each change,
 *              and then the store's time (likewise)
 *
 * part         group, position (64-bit varints), change count (varint), changes
 * change       position (64-bit varint), key (bytes), optional value, version,
 *              time (64-bit varint, ms since 1970), optional previous value, expired (0 or 1)
 * </pre>
 *
 * An optional value is the byte 0, or the byte 1 followed by the bytes.
 */
final class WatchCodec {
  /** The minimum encoded size of a part: its group, its position and a change count of zero. */
  private static final int MIN_PART_BYTES = 3;

  /** The minimum encoded size of a change, which has an empty key and no values. */
  private static final int MIN_CHANGE_BYTES = 8;

  private static final int PREVIOUS = 1;
  private static final int EXPIRIES = 2;

  private WatchCodec() {}

  static void addRequests(KindTable<Request, FrameWriter, FrameReader> kinds) {
    kinds.add(23, Request.Watch.class, WatchCodec::write, WatchCodec::watch);
  }

  static void addResponses(KindTable<Response, FrameWriter, FrameReader> kinds) {
    kinds.addIf(
        28,
        Response.Changes.class,
        changes -> changes.nowMillis() != 0,
        WatchCodec::write,
        in -> changes(in, true));
    kinds.add(20, Response.Changes.class, WatchCodec::write, in -> changes(in, false));
  }

  private static void write(FrameWriter out, Request.Watch request) {
    ValueCodec.write(out.name(request.keyspace()), request.range());
    out.bytes(request.token());
    out.unsignedByte((request.previous() ? PREVIOUS : 0) | (request.withExpiries() ? EXPIRIES : 0));
    out.varInt(request.waitMillis());
  }

  private static Request.Watch watch(FrameReader in) {
    String keyspace = in.name();
    var range = ValueCodec.range(in);
    Bytes token = in.bytes();
    int flags = in.unsignedByte();
    if (flags > (PREVIOUS | EXPIRIES)) {
      throw Frame.malformed("watch flags: " + flags + " (expected: 0 to 3)");
    }
    int wait = in.varInt();
    if (wait < 0) {
      throw Frame.malformed("watch wait time: " + wait + " (expected: >= 0)");
    }
    return new Request.Watch(
        keyspace, range, token, (flags & PREVIOUS) != 0, wait, (flags & EXPIRIES) != 0);
  }

  private static void write(FrameWriter out, Response.Changes response) {
    boolean withExpiries = response.nowMillis() != 0;
    out.varInt(response.keyspace());
    out.varInt(response.parts().size());
    for (Response.Changes.Part part : response.parts()) {
      out.varLong(part.group());
      out.varLong(part.position());
      out.varInt(part.changes().size());
      for (Response.Changed each : part.changes()) {
        out.varLong(each.position());
        out.bytes(each.key());
        writeOptional(out, each.value());
        ValueCodec.write(out, each.version());
        out.varLong(each.millis());
        writeOptional(out, each.previous());
        out.flag(each.isExpiry());
        if (withExpiries) {
          out.varLong(each.expiresAtMillis());
        }
      }
    }
    if (withExpiries) {
      out.varLong(response.nowMillis());
    }
  }

  private static Response.Changes changes(FrameReader in, boolean withExpiries) {
    return new Response.Changes(
        in.varInt(),
        in.list(MIN_PART_BYTES, "number of parts", each -> part(each, withExpiries)),
        withExpiries ? in.varLong() : 0);
  }

  private static Response.Changes.Part part(FrameReader in, boolean withExpiries) {
    return new Response.Changes.Part(
        in.varLong(),
        in.varLong(),
        in.list(MIN_CHANGE_BYTES, "number of changes", each -> change(each, withExpiries)));
  }

  private static Response.Changed change(FrameReader in, boolean withExpiries) {
    return new Response.Changed(
        in.varLong(),
        in.bytes(),
        optionalBytes(in),
        ValueCodec.version(in),
        in.varLong(),
        optionalBytes(in),
        flag(in),
        withExpiries ? in.varLong() : 0);
  }

  private static void writeOptional(FrameWriter out, @Nullable Bytes value) {
    out.flag(value != null);
    if (value != null) {
      out.bytes(value);
    }
  }

  private static @Nullable Bytes optionalBytes(FrameReader in) {
    return flag(in) ? in.bytes() : null;
  }

  private static boolean flag(FrameReader in) {
    return ValueCodec.flag(in, "boolean flag");
  }
}
