package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.charset.StandardCharsets;

/** Encodes a {@link Result}: a format byte, a type byte, and the fields of its record. */
public final class ResultCodec {
  private static final int FORMAT = 1;
  private static final int WRITTEN = 1;
  private static final int DELETED = 2;
  private static final int CONDITION_FAILED = 3;
  private static final int REFUSED = 4;
  private static final int DONE = 5;
  private static final int UPDATED = 6;
  private static final int FOUND = 7;
  private static final int MEASURED = 8;
  private static final int TRANSACTED = 9;
  private static final int LOCKED = 10;
  private static final int DECIDED = 11;
  private static final int ABORTED = 12;
  private static final int PREPARED = 13;
  private static final int FILLED = 14;
  private static final int PREPARED_UNTIL = 15;
  private static final int MAX_ENTRY_BYTES = 32 << 20;
  private static final int MAX_MESSAGE_BYTES = 4096;

  private ResultCodec() {}

  /** Encodes a result. Messages are truncated to 4 KiB. */
  public static Bytes encode(Result result) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    if (result instanceof Result.Written written) {
      out.octet(WRITTEN).version(written.version());
    } else if (result instanceof Result.Updated updated) {
      out.octet(UPDATED).number(updated.number()).flag(updated.version() != null);
      if (updated.version() != null) {
        out.version(updated.version());
      }
    } else if (result instanceof Result.Deleted deleted) {
      out.octet(DELETED).number(deleted.count()).flag(deleted.more());
    } else if (result instanceof Result.ConditionFailed failed) {
      out.octet(CONDITION_FAILED).flag(failed.found() != null);
      if (failed.found() != null) {
        out.version(failed.found());
      }
    } else if (result instanceof Result.Refused refused) {
      byte[] message = refused.message().getBytes(StandardCharsets.UTF_8);
      out.octet(REFUSED).number(refused.code().number()).number(number(refused.outcome()));
      out.bytes(Bytes.copyOf(message, 0, Math.min(message.length, MAX_MESSAGE_BYTES)));
    } else {
      encodePart(result, out);
    }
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

  /** Encodes the results of transactions and their steps, and the results without fields. */
  private static void encodePart(Result result, BinaryWriter out) {
    if (result instanceof Result.Found found) {
      Entry entry = found.entry();
      out.octet(FOUND).flag(entry != null);
      if (entry != null) {
        out.bytes(entry.key()).bytes(entry.value()).version(entry.version());
      }
    } else if (result instanceof Result.Measured measured) {
      out.octet(MEASURED).number(measured.count()).number(measured.digest());
    } else if (result instanceof Result.Transacted transacted) {
      transacted(transacted, out.octet(TRANSACTED));
    } else if (result instanceof Result.Decided decided) {
      TransactionCodec.id(decided.id(), out.octet(DECIDED)).number(decided.time());
      transacted(decided.done(), out);
    } else if (result instanceof Result.Filled filled) {
      filled.position().write(out.octet(FILLED));
    } else if (result instanceof Result.Prepared prepared) {
      boolean ends = prepared.untilMillis() != Result.Prepared.FOREVER;
      transacted(
          prepared.done(), out.octet(ends ? PREPARED_UNTIL : PREPARED).number(prepared.time()));
      if (ends) {
        out.number(prepared.untilMillis());
      }
    } else {
      out.octet(
          result instanceof Result.Locked
              ? LOCKED
              : result instanceof Result.Aborted ? ABORTED : DONE);
    }
  }

  private static void transacted(Result.Transacted transacted, BinaryWriter out) {
    out.number(transacted.failedCheck() + 1);
    out.list(transacted.results(), part -> encodeNested(part, out));
  }

  /** Throws INVALID_ARGUMENT, with the offset, for malformed input; or FORMAT_TOO_NEW. */
  public static Result decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "result");
    in.format(FORMAT);
    int kind = in.octet();
    Result result =
        switch (kind) {
          case WRITTEN -> new Result.Written(in.version());
          case DELETED -> deleted(in);
          case CONDITION_FAILED ->
              new Result.ConditionFailed(in.flag("found") ? in.version() : null);
          case REFUSED -> refused(in);
          case DONE -> new Result.Done();
          case UPDATED -> {
            long number = in.number();
            yield new Result.Updated(in.flag("changed") ? in.version() : null, number);
          }
          case FOUND -> new Result.Found(in.flag("found") ? entry(in) : null);
          case MEASURED -> new Result.Measured(in.number(), in.number());
          case TRANSACTED -> transacted(in);
          case LOCKED -> new Result.Locked();
          case DECIDED -> new Result.Decided(TransactionCodec.id(in), in.number(), transacted(in));
          case PREPARED -> new Result.Prepared(in.number(), transacted(in));
          case PREPARED_UNTIL -> prepared(in);
          case FILLED -> new Result.Filled(CopyPage.Position.read(in));
          case ABORTED -> new Result.Aborted();
          default -> throw in.malformed("result type: " + kind + " (expected: 1 to 15)");
        };
    in.end();
    return result;
  }

  private static Result prepared(BinaryReader in) {
    Result.Prepared prepared = new Result.Prepared(in.number(), transacted(in), in.number());
    if (prepared.untilMillis() == Result.Prepared.FOREVER) {
      throw in.malformed("a prepare without an end has type " + PREPARED_UNTIL);
    }
    return prepared;
  }

  private static Entry entry(BinaryReader in) {
    Bytes key = in.bytes("key", MAX_ENTRY_BYTES);
    return new Entry(key, in.bytes("value", MAX_ENTRY_BYTES), in.version());
  }

  private static Result.Transacted transacted(BinaryReader in) {
    int failedCheck = in.number("check", 0, Integer.MAX_VALUE) - 1;
    return new Result.Transacted(
        failedCheck, in.list("results", each -> decode(each.bytes("result", 2 * MAX_ENTRY_BYTES))));
  }

  private static Result deleted(BinaryReader in) {
    long count = in.number();
    if (count < 0) {
      throw in.malformed("count: " + count + " (expected: >= 0)");
    }
    return new Result.Deleted(count, in.flag("more"));
  }

  private static Result refused(BinaryReader in) {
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
