package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link Submission} with {@link BinaryWriter}: a format byte, the session (followed by
 * the sequence and acknowledged numbers if there is one), a type byte, and the command's fields in
 * record order. Type numbers are never reused, and each command has exactly one encoding.
 *
 * <p>Decoding checks every bound, so its result is safe to apply. Decoded byte strings are views of
 * the input.
 */
public final class CommandCodec {
  /** The maximum size of a key in a command. Nodes below feature level 24 decode 480 bytes. */
  public static final int MAX_KEY_BYTES = SizeLimits.MAX.keyBytes();

  /** The maximum size of a value in a command. */
  public static final int MAX_VALUE_BYTES = 16 << 20;

  /** The maximum limit of a {@link DeleteRangeOperation}. */
  public static final int MAX_DELETE_LIMIT = 1 << 16;

  static final int FORMAT = 1;

  // The type numbers of commands. Operation.Type has the rest of the same sequence.
  static final int REGISTER_SESSION = 5;
  static final int EXPIRE_SESSIONS = 6;
  static final int REMOVE_EXPIRED = 10;
  static final int PREPARE = 13;
  static final int DECIDE = 14;
  static final int DECLINE = 15;
  static final int ABORT = 16;
  static final int RESOLVE = 17;
  static final int FORGET = 18;
  static final int PREPARE_TIMED = 19;
  static final int DECIDE_TIMED = 20;
  static final int PURGE = 21;
  static final int ADVANCE = 23;
  static final int COMBINED_WRITES = 24;
  static final int SET_ROLE = 26;
  static final int RESUME_FILL = 27;
  static final int FILL = 28;
  static final int REMOVE_STALE = 29;
  static final int EVICT = 30;
  static final int PREPARE_EXACT = 31;
  static final int PURGE_BOUNDED = 33;
  static final int PREPARE_INSTANT = 34;

  private static final int ALWAYS = 0;
  private static final int ABSENT = 1;
  private static final int VERSION_IS = 2;

  private CommandCodec() {}

  public static Bytes encode(Submission submission) {
    BinaryWriter out = new BinaryWriter();
    encode(submission, out);
    return out.finish();
  }

  static void encode(Submission submission, BinaryWriter out) {
    out.octet(FORMAT).number(submission.session());
    if (submission.session() != Submission.NO_SESSION) {
      out.number(submission.sequence()).number(submission.acknowledged());
    }
    submission.command().encode(out);
  }

  /** Throws INVALID_ARGUMENT, with the offset, for malformed input; or FORMAT_TOO_NEW. */
  public static Submission decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "command");
    in.format(FORMAT);
    long session = in.number();
    long sequence = 0;
    long acknowledged = 0;
    if (session != Submission.NO_SESSION) {
      sequence = in.number();
      acknowledged = in.number();
      checkSequence(sequence, acknowledged, in);
    }
    Command command = command(in);
    in.end();
    return new Submission(session, sequence, acknowledged, command);
  }

  static void checkSequence(long sequence, long acknowledged, BinaryReader in) {
    if (acknowledged < 0 || acknowledged >= sequence) {
      throw in.malformed(
          "sequence "
              + sequence
              + ", acknowledged "
              + acknowledged
              + " (expected: 0 <= acknowledged < sequence)");
    }
  }

  private static Command command(BinaryReader in) {
    int type = in.octet();
    return switch (type) {
      case REGISTER_SESSION -> register(in);
      case EXPIRE_SESSIONS -> new Command.ExpireSessions(in.number());
      case REMOVE_EXPIRED -> new Command.RemoveExpired(time(in));
      case REMOVE_STALE -> new Command.RemoveStale(in.list("records", CommandCodec::key));
      case EVICT ->
          new Command.Evict(
              keyspace(in),
              in.list("victims", each -> new Evictor.Victim(key(each), each.version())));
      case PURGE, PURGE_BOUNDED ->
          new Command.Purge(
              keyspace(in), in.number("limit", 1, Integer.MAX_VALUE), type == PURGE_BOUNDED);
      case ADVANCE -> new Command.Advance(in.number());
      case PREPARE -> TransactionCodec.prepare(in, PrepareMode.PLAIN);
      case PREPARE_TIMED -> TransactionCodec.prepare(in, PrepareMode.TIMED);
      case PREPARE_EXACT -> TransactionCodec.prepare(in, PrepareMode.EXACT);
      case PREPARE_INSTANT -> TransactionCodec.prepare(in, TransactionCodec.instantMode(in));
      case DECIDE, DECIDE_TIMED -> TransactionCodec.decide(in, type == DECIDE_TIMED);
      case DECLINE -> new Command.Decline(in.number("check", 0, Integer.MAX_VALUE - 1));
      case ABORT -> new Command.Abort(TransactionCodec.id(in));
      case RESOLVE -> new Command.Resolve(TransactionCodec.id(in), time(in));
      case FORGET -> new Command.Forget(TransactionCodec.id(in));
      case SET_ROLE -> new Command.SetRole(in.number(), ShardRole.read(in));
      case RESUME_FILL -> new Command.ResumeFill(in.number());
      case FILL -> new Command.Fill(in.number(), in.number(), CopyPage.read(in));
      default -> Operation.Type.decode(type, in);
    };
  }

  private static Command register(BinaryReader in) {
    long session = in.number();
    if (session == Submission.NO_SESSION) {
      throw in.malformed("session: 0 (expected: nonzero)");
    }
    return new Command.RegisterSession(session);
  }

  private static long time(BinaryReader in) {
    long time = in.number();
    if (time < 0) {
      throw in.malformed("time: " + time + " (expected: >= 0)");
    }
    return time;
  }

  static int keyspace(BinaryReader in) {
    // A split could not copy a keyspace with a higher number.
    return in.number("keyspace", 1, CopyPage.Position.CHANGES - 1);
  }

  /** Reads a key that is not empty. */
  public static Bytes key(BinaryReader in) {
    Bytes key = in.bytes("key", MAX_KEY_BYTES);
    if (key.isEmpty()) {
      throw in.malformed("empty key");
    }
    return key;
  }

  /** Writes a range. Cutting bounds to the maximum key size plus one selects the same keys. */
  static BinaryWriter range(BinaryWriter out, KeyRange range) {
    return out.optional(cut(range.from())).optional(cut(range.to()));
  }

  private static @Nullable Bytes cut(@Nullable Bytes bound) {
    return bound == null || bound.length() <= MAX_KEY_BYTES + 1
        ? bound
        : bound.slice(0, MAX_KEY_BYTES + 1);
  }

  static KeyRange range(BinaryReader in) {
    // The successor of the longest key is a valid bound.
    return new KeyRange(
        in.optional("from", MAX_KEY_BYTES + 1), in.optional("to", MAX_KEY_BYTES + 1));
  }

  static void condition(Condition condition, BinaryWriter out) {
    if (condition instanceof Condition.VersionIs is) {
      out.octet(VERSION_IS).version(is.version());
    } else {
      out.octet(condition instanceof Condition.Absent ? ABSENT : ALWAYS);
    }
  }

  static Condition condition(BinaryReader in) {
    int kind = in.octet();
    return switch (kind) {
      case ALWAYS -> Condition.ALWAYS;
      case ABSENT -> Condition.ABSENT;
      case VERSION_IS -> new Condition.VersionIs(in.version());
      default -> throw in.malformed("condition: " + kind + " (expected: 0 to 2)");
    };
  }
}
