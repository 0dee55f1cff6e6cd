package dev.quoin.kv.core.command;

import dev.quoin.kv.Batch.Write;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Edit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of a submission: a byte of format, session (and with one sequence and
 * acknowledged), a byte of kind, and the fields of the command in the order of its record, as
 * {@link BinaryWriter} puts them. Kinds are never used again for something else. One command has
 * one form.
 *
 * <p>Decoding checks every bound, so that what it returns can be applied; byte strings are views of
 * the input.
 */
public final class CommandCodec {
  /** The longest key in a command. */
  public static final int MAX_KEY_BYTES = 480;

  /** The longest value in a command. */
  public static final int MAX_VALUE_BYTES = 16 << 20;

  /** The most entries one step of a range's removal may name. */
  public static final int MAX_DELETE_LIMIT = 1 << 16;

  private static final int FORMAT = 1;
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int DELETE_RANGE = 3;
  private static final int BATCH = 4;
  private static final int REGISTER_SESSION = 5;
  private static final int EXPIRE_SESSIONS = 6;
  private static final int INCREMENT = 7;
  private static final int APPEND = 8;
  private static final int EXPIRE = 9;
  private static final int REMOVE_EXPIRED = 10;
  static final int PURGE = 21;
  private static final int LEASE = 22;
  private static final int ADVANCE = 23;
  private static final int ALWAYS = 0;
  private static final int ABSENT = 1;
  private static final int VERSION_IS = 2;

  private static final List<Edit.When> WHEN = List.of(Edit.When.values());

  private CommandCodec() {}

  /** Returns the binary form of a submission. */
  public static Bytes encode(Submission submission) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).number(submission.session());
    if (submission.session() != Submission.NO_SESSION) {
      out.number(submission.sequence()).number(submission.acknowledged());
    }
    encode(submission.command(), out);
    return out.finish();
  }

  /**
   * Returns the submission of a binary form.
   *
   * @throws KvException INVALID_ARGUMENT with the place if it is not one, FORMAT_TOO_NEW
   */
  public static Submission decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "command");
    in.format(FORMAT);
    long session = in.number();
    long sequence = 0;
    long acknowledged = 0;
    if (session != Submission.NO_SESSION) {
      sequence = in.number();
      acknowledged = in.number();
      if (acknowledged < 0 || acknowledged >= sequence) {
        throw in.malformed("sequence " + sequence + ", acknowledged " + acknowledged);
      }
    }
    Command command = command(in);
    in.end();
    return new Submission(session, sequence, acknowledged, command);
  }

  static void encode(Command command, BinaryWriter out) {
    if (command instanceof Command.Traced traced) {
      encode(traced.command(), out);
    } else if (command instanceof Command.Put put) {
      out.octet(PUT).number(put.keyspace()).bytes(put.key()).bytes(put.value());
      condition(put.condition(), out);
      out.number(put.lifespan());
    } else if (command instanceof Command.Delete delete) {
      out.octet(DELETE).number(delete.keyspace()).bytes(delete.key());
      condition(delete.condition(), out);
    } else if (command instanceof Command.DeleteRange range) {
      out.octet(DELETE_RANGE).number(range.keyspace());
      range(out, range.range()).number(range.limit());
    } else if (command instanceof Command.Batch batch) {
      out.octet(BATCH).number(batch.keyspace()).number(batch.writes().size());
      for (Write write : batch.writes()) {
        out.bytes(write.key());
        out.optional(write instanceof dev.quoin.kv.Batch.Put put ? put.value() : null);
      }
    } else if (command instanceof Command.RegisterSession register) {
      out.octet(REGISTER_SESSION).number(register.session());
    } else if (command instanceof Command.ExpireSessions expire) {
      out.octet(EXPIRE_SESSIONS).number(expire.idleSince());
    } else if (command instanceof Command.Purge purge) {
      out.octet(PURGE).number(purge.keyspace()).number(purge.limit());
    } else if (command instanceof Command.OfTransaction part) {
      TransactionCodec.encode(part, out);
    } else if (command instanceof Command.Read read) {
      out.octet(TransactionCodec.READ).number(read.keyspace()).bytes(read.key());
    } else {
      encodeUpdate(command, out);
    }
  }

  private static void encodeUpdate(Command command, BinaryWriter out) {
    if (command instanceof Command.Increment increment) {
      out.octet(INCREMENT).number(increment.keyspace()).bytes(increment.key());
      out.number(increment.delta());
    } else if (command instanceof Command.Append append) {
      out.octet(APPEND).number(append.keyspace()).bytes(append.key());
      out.bytes(append.suffix()).number(append.limitBytes());
    } else if (command instanceof Command.Expire expire) {
      out.octet(EXPIRE).number(expire.keyspace()).bytes(expire.key());
      out.number(expire.lifespan()).number(WHEN.indexOf(expire.when()));
      out.number(expire.limitBytes());
    } else if (command instanceof Command.Lease lease) {
      out.octet(LEASE).number(lease.keyspace()).bytes(lease.key());
      out.number(lease.edit().action().number())
          .number(lease.edit().id())
          .number(lease.edit().millis());
    } else if (command instanceof Command.RemoveExpired expired) {
      out.octet(REMOVE_EXPIRED).number(expired.from());
    } else if (command instanceof Command.Advance advance) {
      out.octet(ADVANCE).number(advance.time());
    }
  }

  static Command command(BinaryReader in) {
    int kind = in.octet();
    return switch (kind) {
      case PUT -> put(in);
      case DELETE -> new Command.Delete(keyspace(in), key(in), condition(in));
      case DELETE_RANGE ->
          new Command.DeleteRange(
              keyspace(in),
              new KeyRange(bound("from", in), bound("to", in)),
              in.number("limit", 1, MAX_DELETE_LIMIT));
      case BATCH -> batch(in);
      case REGISTER_SESSION -> register(in);
      case EXPIRE_SESSIONS -> new Command.ExpireSessions(in.number());
      case INCREMENT -> new Command.Increment(keyspace(in), key(in), in.number());
      case APPEND ->
          new Command.Append(
              keyspace(in),
              key(in),
              in.bytes("suffix", MAX_VALUE_BYTES),
              in.number("limit", 0, MAX_VALUE_BYTES));
      case EXPIRE ->
          new Command.Expire(
              keyspace(in),
              key(in),
              in.number(),
              WHEN.get(in.number("condition", 0, WHEN.size() - 1)),
              in.number("limit", 0, MAX_VALUE_BYTES));
      case LEASE -> new Command.Lease(keyspace(in), key(in), lease(in));
      case PURGE -> new Command.Purge(keyspace(in), in.number("limit", 1, Integer.MAX_VALUE));
      case ADVANCE -> new Command.Advance(in.number());
      case REMOVE_EXPIRED -> new Command.RemoveExpired(millis(in));
      default -> TransactionCodec.decode(kind, in);
    };
  }

  private static Command put(BinaryReader in) {
    int keyspace = keyspace(in);
    Bytes key = key(in);
    Bytes value = in.bytes("value", MAX_VALUE_BYTES);
    Condition condition = condition(in);
    return new Command.Put(keyspace, key, value, condition, in.number());
  }

  private static Edit.Lease lease(BinaryReader in) {

    try {
      return new Edit.Lease(
          Edit.Lease.Action.of(in.number("action", 0, 3)), in.number(), in.number());
    } catch (IllegalArgumentException e) {
      throw in.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static Command batch(BinaryReader in) {
    int keyspace = keyspace(in);
    // A removal takes three bytes, so does a put of nothing: no list is made for more than can be
    // there.
    int count = in.number("writes", 0, in.remaining() / 3);
    List<Write> writes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Bytes key = key(in);
      Bytes value = in.optional("value", MAX_VALUE_BYTES);
      writes.add(
          value == null
              ? new dev.quoin.kv.Batch.Delete(key)
              : new dev.quoin.kv.Batch.Put(key, value));
    }
    return new Command.Batch(keyspace, writes);
  }

  private static Command register(BinaryReader in) {
    long session = in.number();
    if (session == Submission.NO_SESSION) {
      throw in.malformed("session: 0 (expected: another number)");
    }
    return new Command.RegisterSession(session);
  }

  private static long millis(BinaryReader in) {
    long millis = in.number();
    if (millis < 0) {
      throw in.malformed("time: " + millis + " (expected: >= 0)");
    }
    return millis;
  }

  static int keyspace(BinaryReader in) {
    return in.number("keyspace", 1, Integer.MAX_VALUE);
  }

  static Bytes key(BinaryReader in) {
    Bytes key = in.bytes("key", MAX_KEY_BYTES);
    if (key.isEmpty()) {
      throw in.malformed("empty key");
    }
    return key;
  }

  /** Writes a range. What a bound has beyond the longest key parts no keys. */
  static BinaryWriter range(BinaryWriter out, KeyRange range) {
    return out.optional(cut(range.from())).optional(cut(range.to()));
  }

  private static @Nullable Bytes cut(@Nullable Bytes bound) {
    return bound == null || bound.length() <= MAX_KEY_BYTES + 1
        ? bound
        : bound.slice(0, MAX_KEY_BYTES + 1);
  }

  static @Nullable Bytes bound(String name, BinaryReader in) {
    // The smallest key after the longest one is a bound too.
    return in.optional(name, MAX_KEY_BYTES + 1);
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
      case VERSION_IS -> {
        Version version = in.version();
        yield new Condition.VersionIs(version);
      }
      default -> throw in.malformed("condition: " + kind + " (expected: 0 to 2)");
    };
  }
}
