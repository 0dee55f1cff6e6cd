package dev.quoin.kv.core.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.message.Edit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to be replicated. Immutable. What it does depends on nothing but the state it meets and
 * the index and timestamp of its log entry. Keyspaces go by their number. A put if absent and a
 * compare-and-set are puts with a condition.
 */
public sealed interface Command {
  /** Returns whether it adds data, which a full disk has no room for. */
  default boolean addsData() {
    return false;
  }

  /** Returns the hybrid time that the group must have reached when it runs, or 0. */
  default long notBefore() {
    return 0;
  }

  /** Returns how many bytes it may write of what is there already, besides its own. */
  default int rewrittenBytes() {
    return 0;
  }

  /**
   * A command that is part of a trace, until it is written: its binary form is that of the command
   * alone. So one that is not part of any carries nothing for it.
   *
   * @param command the command
   * @param trace the context of the span that it is a part of
   */
  record Traced(Command command, String trace) implements Command {
    /** Enough for the trace parent and the 512 characters of state that are passed on. */
    private static final int MAX_CHARS = 1024;

    /** Returns a command as part of a trace, or alone if there is none that can be told of. */
    public static Command of(Command command, @Nullable String trace) {
      return trace == null || trace.length() > MAX_CHARS || command instanceof RegisterSession
          ? command
          : new Traced(command, trace);
    }

    @Override
    public boolean addsData() {
      return command.addsData();
    }

    @Override
    public int rewrittenBytes() {
      return command.rewrittenBytes();
    }

    @Override
    public long notBefore() {
      return command.notBefore();
    }
  }

  /**
   * Writes a value if the condition holds.
   *
   * @param keyspace the number of the keyspace
   * @param key the key
   * @param value the value
   * @param condition what must hold for the entry
   * @param lifespan when the entry expires: see {@link dev.quoin.kv.core.entry.Lifespan}
   */
  record Put(int keyspace, Bytes key, Bytes value, Condition condition, long lifespan)
      implements Command {
    @Override
    public boolean addsData() {
      return true;
    }
  }

  /**
   * Adds to the number that a value is as decimal text, or to 0.
   *
   * @param keyspace the number of the keyspace
   * @param key the key
   * @param delta what is added
   */
  record Increment(int keyspace, Bytes key, long delta) implements Command {
    @Override
    public boolean addsData() {
      return true;
    }
  }

  /**
   * Adds bytes to the end of a value.
   *
   * @param keyspace the number of the keyspace
   * @param key the key
   * @param suffix the bytes
   * @param limitBytes the longest value the keyspace takes
   */
  record Append(int keyspace, Bytes key, Bytes suffix, int limitBytes) implements Command {
    @Override
    public int rewrittenBytes() {
      return limitBytes;
    }

    @Override
    public boolean addsData() {
      return true;
    }
  }

  /**
   * Changes when an entry expires.
   *
   * @param keyspace the number of the keyspace
   * @param key the key
   * @param lifespan when it does: see {@link dev.quoin.kv.core.entry.Lifespan}
   * @param when what must hold for the expiry that it has
   * @param limitBytes the longest value the keyspace takes
   */
  record Expire(int keyspace, Bytes key, long lifespan, Edit.When when, int limitBytes)
      implements Command {
    @Override
    public int rewrittenBytes() {
      return limitBytes;
    }

    @Override
    public boolean addsData() {
      return true;
    }
  }

  /**
   * Acts on a lease, as a step of a transaction.
   *
   * @param keyspace the number of the keyspace
   */
  record Lease(int keyspace, Bytes key, Edit.Lease edit) implements Command {
    /** Renewals and releases go on when the disk is full. */
    @Override
    public boolean addsData() {
      return edit.starts();
    }
  }

  /**
   * Removes entries that have expired, of all keyspaces, as many as one entry of the log may well
   * remove; the result says whether there are more.
   *
   * @param from the millisecond since 1970 before which none expired that is still there
   */
  record RemoveExpired(long from) implements Command {}

  /**
   * Brings the group's time up to a hybrid time. If the time of its log entry jumps, leases are
   * extended by as much before any command of that entry runs. Needs feature level 7.
   */
  record Advance(long time) implements Command {
    /** The most leases that a jump extends. */
    public static final int MAX_LEASES = 10_000;

    private static final int MAX_BYTES_PER_LEASE = 800;

    @Override
    public int rewrittenBytes() {
      return MAX_LEASES * MAX_BYTES_PER_LEASE;
    }

    @Override
    public long notBefore() {
      return time;
    }
  }

  /**
   * Removes a key if the condition holds.
   *
   * @param keyspace the number of the keyspace
   * @param key the key
   * @param condition what must hold for the entry
   */
  record Delete(int keyspace, Bytes key, Condition condition) implements Command {}

  /**
   * Removes the first entries of a range.
   *
   * @param keyspace the number of the keyspace
   * @param range the range
   * @param limit how many entries are removed at most, in this step; the result says whether there
   *     are more
   */
  record DeleteRange(int keyspace, KeyRange range, int limit) implements Command {
    /** Refuses a step that would not go forward with an IllegalArgumentException. */
    public DeleteRange {
      if (limit < 1) {
        throw new IllegalArgumentException("limit: " + limit + " (expected: >= 1)");
      }
    }
  }

  /**
   * Writes and removes several entries together.
   *
   * @param keyspace the number of the keyspace
   * @param writes the writes, of which later ones of a key win
   */
  record Batch(int keyspace, List<dev.quoin.kv.Batch.Write> writes) implements Command {
    /** Keeps a copy of the writes. */
    public Batch {
      writes = List.copyOf(writes);
    }

    @Override
    public boolean addsData() {
      return writes.stream().anyMatch(dev.quoin.kv.Batch.Put.class::isInstance);
    }
  }

  /**
   * Reads an entry, as a part of a transaction only.
   *
   * @param keyspace the number of the keyspace
   * @param key the key
   */
  record Read(int keyspace, Bytes key) implements Command {}

  /** A transaction, or what one group does for it. */
  sealed interface OfTransaction extends Command {}

  /**
   * Carries out a transaction that concerns one group only.
   *
   * @param checks what must hold
   * @param then what is done if it does: single changes without conditions, and reads
   * @param otherwise what is done if not
   */
  record Transact(List<Precondition> checks, List<Command> then, List<Command> otherwise)
      implements OfTransaction {
    /** Keeps copies. */
    public Transact {
      checks = List.copyOf(checks);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
    }

    @Override
    public boolean addsData() {
      return Command.addData(then) || Command.addData(otherwise);
    }
  }

  /**
   * Holds for a transaction what it has read and will write in this group, until {@link Resolve}.
   *
   * @param id the transaction
   * @param decider the group that decides
   * @param checks what must hold
   * @param steps what is done if it is decided
   * @param isTimed whether success is answered by {@link Result.Prepared}
   */
  record Prepare(
      TransactionId id,
      long decider,
      List<Precondition> checks,
      List<Command> steps,
      boolean isTimed)
      implements OfTransaction {
    /** Keeps copies. */
    public Prepare {
      checks = List.copyOf(checks);
      steps = List.copyOf(steps);
    }

    @Override
    public boolean addsData() {
      return true;
    }
  }

  /**
   * Decides a transaction for which all other groups are prepared, and does what it does here.
   *
   * @param id the transaction
   * @param others the groups that are prepared
   * @param failedCheck which check does not hold, if this is the alternative; or {@link
   *     Result.Transacted#ALL_HOLD}
   * @param checks what must hold here
   * @param steps what is done here
   * @param results what all steps of the transaction come to, in their order; those of these steps
   *     are put in
   * @param places where that is, for each of these steps
   * @param notBefore the hybrid time of the latest prepare, or 0. The commit time is not below it,
   *     so that times follow the order of transactions whatever the clocks of nodes say
   */
  record Decide(
      TransactionId id,
      List<Long> others,
      int failedCheck,
      List<Precondition> checks,
      List<Command> steps,
      List<Result> results,
      List<Integer> places,
      long notBefore)
      implements OfTransaction {
    /** Keeps copies. */
    public Decide {
      others = List.copyOf(others);
      checks = List.copyOf(checks);
      steps = List.copyOf(steps);
      results = List.copyOf(results);
      places = List.copyOf(places);
    }

    @Override
    public boolean addsData() {
      return true;
    }
  }

  /**
   * Says in the place of {@link Decide} that a check of another group does not hold, unless an
   * earlier attempt was decided.
   *
   * @param failedCheck which one
   */
  record Decline(int failedCheck) implements OfTransaction {}

  /**
   * Asks the group that decides what became of a transaction, which is given up if it is not
   * decided yet.
   *
   * @param id the transaction
   */
  record Abort(TransactionId id) implements OfTransaction {}

  /**
   * Does what was prepared, or lets go of it.
   *
   * @param id the transaction
   * @param time the hybrid time at which it was decided, or 0 if it was given up
   */
  record Resolve(TransactionId id, long time) implements OfTransaction {
    @Override
    public long notBefore() {
      return time;
    }
  }

  /**
   * Lets go of a decision that all groups have heard of.
   *
   * @param id the transaction
   */
  record Forget(TransactionId id) implements OfTransaction {}

  private static boolean addData(List<Command> steps) {
    return steps.stream().anyMatch(Command::addsData);
  }

  /**
   * Registers a session, under a number its client drew at random; registering it again changes
   * nothing.
   *
   * @param session the number, not 0
   */
  record RegisterSession(long session) implements Command {}

  /**
   * Ends sessions that were last used before a hybrid time, with their windows of results: the
   * first ones by number, as many as one entry may well remove; the result says whether there are
   * more.
   *
   * @param idleSince the hybrid time
   */
  record ExpireSessions(long idleSince) implements Command {}

  /**
   * Removes the first entries of a dropped keyspace, and keeps that out of the history of changes:
   * by another node's clock it could seem to have come before the drop.
   */
  record Purge(int keyspace, int limit) implements Command {
    /** Returns the command that removes the same entries. */
    public DeleteRange removal() {
      return new DeleteRange(keyspace, KeyRange.all(), limit);
    }
  }
}
