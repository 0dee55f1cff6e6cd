package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes a {@link Result}: a format byte, a type byte, and the fields of its record. */
public final class ResultCodec {
  private static final int FORMAT = 1;
  private static final int WRITTEN = 1;
  private static final int MAX_ENTRY_BYTES = 32 << 20;
  private static final int MAX_MESSAGE_BYTES = 4096;

  /** The results that contain others. They cannot be nested, which bounds the recursion. */
  private static final Set<Class<?>> WITH_PARTS =
      Set.of(Result.Transacted.class, Result.Decided.class, Result.Prepared.class);

  static final KindTable<Result, BinaryWriter, BinaryReader> KINDS = kinds();

  private ResultCodec() {}

  private static KindTable<Result, BinaryWriter, BinaryReader> kinds() {
    KindTable<Result, BinaryWriter, BinaryReader> kinds =
        new KindTable<>(Result.class, BinaryWriter::octet);
    kinds.add(
        WRITTEN,
        Result.Written.class,
        (out, written) -> out.version(written.version()),
        in -> new Result.Written(in.version()));
    kinds.add(
        2,
        Result.Deleted.class,
        (out, deleted) -> out.number(deleted.count()).flag(deleted.more()),
        ResultCodec::deleted);
    kinds.add(
        3,
        Result.ConditionFailed.class,
        (out, failed) -> optional(out, failed.found()),
        in -> new Result.ConditionFailed(in.flag("found") ? in.version() : null));
    kinds.add(4, Result.Refused.class, ResultCodec::refused, ResultCodec::refused);
    kinds.addEmpty(5, Result.Done.class, new Result.Done());
    kinds.add(
        6,
        Result.Updated.class,
        (out, updated) -> optional(out.number(updated.number()), updated.version()),
        ResultCodec::updated);
    kinds.add(
        7,
        Result.Found.class,
        ResultCodec::found,
        in -> new Result.Found(in.flag("found") ? entry(in) : null));
    kinds.add(
        8,
        Result.Measured.class,
        (out, measured) -> out.number(measured.count()).number(measured.digest()),
        in -> new Result.Measured(in.number(), in.number()));
    kinds.add(9, Result.Transacted.class, ResultCodec::transacted, ResultCodec::transacted);
    kinds.addEmpty(10, Result.Locked.class, new Result.Locked());
    kinds.add(
        11,
        Result.Decided.class,
        (out, decided) ->
            transacted(
                TransactionCodec.id(decided.id(), out).number(decided.time()), decided.done()),
        in -> new Result.Decided(TransactionCodec.id(in), in.number(), transacted(in)));
    kinds.addEmpty(12, Result.Aborted.class, new Result.Aborted());
    kinds.addIf(
        13,
        Result.Prepared.class,
        prepared -> prepared.untilMillis() == Result.Prepared.FOREVER,
        ResultCodec::prepared,
        in -> new Result.Prepared(in.number(), transacted(in)));
    kinds.add(
        14,
        Result.Filled.class,
        (out, filled) -> filled.position().write(out),
        in -> new Result.Filled(CopyPage.Position.read(in)));
    kinds.add(
        15,
        Result.Prepared.class,
        (out, prepared) -> prepared(out, prepared).number(prepared.untilMillis()),
        ResultCodec::preparedUntil);
    return kinds;
  }

  /** Encodes a result. Messages are truncated to 4 KiB. */
  public static Bytes encode(Result result) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    KINDS.write(out, result);
    return out.finish();
  }

  /** Returns the length of the encoded result, without holding all of it at once. */
  static long length(Result.Transacted transacted) {
    long length =
        2L + varintBytes(transacted.failedCheck() + 1) + varintBytes(transacted.results().size());
    for (Result part : transacted.results()) {
      int own = encode(part).length();
      length += varintBytes(own) + own;
    }
    return length;
  }

  /** Writes the result of {@link #encode} as a byte string. */
  public static void encodeNested(Result result, BinaryWriter out) {
    if (result instanceof Result.Written written) {
      // The most common result needs no buffer of its own, because its length is easy to compute.
      Version version = written.version();
      int length =
          2 + varintBytes(version.index()) + varintBytes(Integer.toUnsignedLong(version.ordinal()));
      out.number(length).octet(FORMAT).octet(WRITTEN).version(version);
    } else {
      out.bytes(encode(result));
    }
  }

  /** Returns the size of a number as {@link BinaryWriter#number} writes it. */
  public static int varintBytes(long value) {
    return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
  }

  private static void optional(BinaryWriter out, @Nullable Version version) {
    out.flag(version != null);
    if (version != null) {
      out.version(version);
    }
  }

  private static void found(BinaryWriter out, Result.Found found) {
    Entry entry = found.entry();
    out.flag(entry != null);
    if (entry != null) {
      out.bytes(entry.key()).bytes(entry.value()).version(entry.version());
    }
  }

  private static BinaryWriter prepared(BinaryWriter out, Result.Prepared prepared) {
    return transacted(out.number(prepared.time()), prepared.done());
  }

  /** Throws INVALID_ARGUMENT, with the offset, for malformed input; or FORMAT_TOO_NEW. */
  public static Result decode(Bytes input) {
    return decode(input, Set.of());
  }

  private static Result decode(Bytes input, Set<Class<?>> forbidden) {
    BinaryReader in = new BinaryReader(input, "result");
    in.format(FORMAT);
    int type = in.octet();
    if (KINDS.isOneOf(type, forbidden)) {
      throw in.malformed("result type: " + type + " cannot be nested");
    }
    Result result = KINDS.read(in, type, text -> in.malformed("result type: " + text));
    in.end();
    return result;
  }

  private static Result.Updated updated(BinaryReader in) {
    long number = in.number();
    return new Result.Updated(in.flag("changed") ? in.version() : null, number);
  }

  private static Result.Prepared preparedUntil(BinaryReader in) {
    Result.Prepared prepared = new Result.Prepared(in.number(), transacted(in), in.number());
    if (prepared.untilMillis() == Result.Prepared.FOREVER) {
      throw in.malformed("a prepare without an end has type 15");
    }
    return prepared;
  }

  private static Entry entry(BinaryReader in) {
    Bytes key = in.bytes("key", MAX_ENTRY_BYTES);
    return new Entry(key, in.bytes("value", MAX_ENTRY_BYTES), in.version());
  }

  private static BinaryWriter transacted(BinaryWriter out, Result.Transacted transacted) {
    out.number(transacted.failedCheck() + 1);
    return out.list(transacted.results(), part -> encodeNested(part, out));
  }

  private static Result.Transacted transacted(BinaryReader in) {
    int failedCheck = in.number("check", 0, Integer.MAX_VALUE) - 1;
    return new Result.Transacted(
        failedCheck,
        in.list("results", each -> decode(each.bytes("result", 2 * MAX_ENTRY_BYTES), WITH_PARTS)));
  }

  private static Result.Deleted deleted(BinaryReader in) {
    long count = in.number();
    if (count < 0) {
      throw in.malformed("count: " + count + " (expected: >= 0)");
    }
    return new Result.Deleted(count, in.flag("more"));
  }

  private static void refused(BinaryWriter out, Result.Refused refused) {
    byte[] message = refused.message().getBytes(StandardCharsets.UTF_8);
    out.number(refused.code().number()).number(number(refused.outcome()));
    out.bytes(Bytes.copyOf(message, 0, Math.min(message.length, MAX_MESSAGE_BYTES)));
  }

  private static Result.Refused refused(BinaryReader in) {
    int number = in.number("code", 1, 255);
    Outcome outcome =
        switch (in.number("outcome", 1, 3)) {
          case 1 -> Outcome.NOT_APPLIED;
          case 2 -> Outcome.IN_DOUBT;
          default -> Outcome.PARTIAL;
        };
    String message = in.bytes("message", MAX_MESSAGE_BYTES).toUtf8();
    return new Result.Refused(code(number, in), outcome, message);
  }

  private static int number(Outcome outcome) {
    return switch (outcome) {
      case NOT_APPLIED -> 1;
      case IN_DOUBT -> 2;
      case PARTIAL -> 3;
    };
  }

  private static ErrorCode code(int number, BinaryReader in) {
    for (ErrorCode code : ErrorCode.values()) {
      if (code.number() == number) {
        return code;
      }
    }
    throw in.malformed("unknown error code " + number);
  }
}
