package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replicated change: an {@link Operation} on entries, or one of the records below, which manage
 * sessions, expiry, time and two-phase commits. Immutable. Its effect depends only on the state and
 * on the index and timestamp of its log entry. Keyspaces are identified by number, and times are
 * hybrid logical times unless their name says milliseconds.
 */
public sealed interface Command
    permits Operation,
        Command.Traced,
        Command.RegisterSession,
        Command.ExpireSessions,
        Command.RemoveExpired,
        Command.RemoveStale,
        Command.Evict,
        Command.Purge,
        Command.Advance,
        Command.SplitStep,
        Command.TwoPhase {
  /** Writes the command's type number and fields. */
  void encode(BinaryWriter out);

  /** Adds the keys that the command reads and writes. */
  default void addKeysTo(ReadWriteSet keys) {}

  /** Returns whether the command adds data, and so is rejected when a disk is full. */
  default boolean addsData() {
    return false;
  }

  /** Returns the time that the group must have reached before the command runs, or 0. */
  default long notBefore() {
    return 0;
  }

  /** Adds the most that the command can write. */
  default void addCostTo(WriteCost cost) {}

  /** A command with the context of its parent span, which is not written to the log. */
  record Traced(Command command, String trace) implements Command {
    /** Room for the trace parent and 512 characters of trace state. */
    private static final int MAX_CHARS = 1024;

    /** Attaches a trace to a command, unless there is none or it is too long. */
    public static Command of(Command command, @Nullable String trace) {
      return trace == null || trace.length() > MAX_CHARS || command instanceof RegisterSession
          ? command
          : new Traced(command, trace);
    }

    @Override
    public void encode(BinaryWriter out) {
      command.encode(out);
    }

    @Override
    public boolean addsData() {
      return command.addsData();
    }

    @Override
    public void addCostTo(WriteCost cost) {
      command.addCostTo(cost);
    }

    @Override
    public long notBefore() {
      return command.notBefore();
    }
  }

  /** Registers a session under a random, non-zero number that the client chose. Idempotent. */
  record RegisterSession(long session) implements Command {
    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.REGISTER_SESSION).number(session);
    }
  }

  /**
   * Ends sessions that were last used before {@code idleSince}, as many as fit in one log entry.
   * The result says whether more remain.
   */
  record ExpireSessions(long idleSince) implements Command {
    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.EXPIRE_SESSIONS).number(idleSince);
    }
  }

  /**
   * Removes expired entries of all keyspaces, as many as fit in one log entry. The result says
   * whether more remain.
   *
   * @param from where to start in the expiry index, in milliseconds since 1970
   */
  record RemoveExpired(long from) implements Command {
    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.REMOVE_EXPIRED).number(from);
    }

    @Override
    public void addCostTo(WriteCost cost) {
      cost.rewrite(2L * ExpirySweep.RECORDS_PER_COMMAND * ExpirySweep.MAX_REMOVAL_BYTES);
      cost.removeExpired();
    }
  }

  /** Removes those of the given expiry index records that are still {@link StaleRecords stale}. */
  record RemoveStale(List<Bytes> records) implements Command {
    public RemoveStale {
      records = List.copyOf(records);
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.REMOVE_STALE).list(records, out::bytes);
    }

    @Override
    public void addCostTo(WriteCost cost) {
      cost.rewrite((long) records.size() * ExpirySweep.MAX_REMOVAL_BYTES);
    }
  }

  /**
   * Deletes those of the given entries that still have their version and are not locked. The result
   * says whether any were left for lack of room or because of a lock.
   */
  record Evict(int keyspace, List<Evictor.Victim> victims) implements Command {
    public Evict {
      victims = List.copyOf(victims);
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.EVICT).number(keyspace);
      out.list(victims, victim -> out.bytes(victim.key()).version(victim.version()));
    }

    @Override
    public void addCostTo(WriteCost cost) {
      victims.forEach(victim -> cost.remove(victim.key()));
    }
  }

  /**
   * Removes the first entries of a dropped keyspace. The removals stay out of the change history,
   * where another node's clock could order them before the drop.
   *
   * @param isBounded see {@link DeleteRangeOperation}
   */
  record Purge(int keyspace, int limit, boolean isBounded) implements Command {
    public Purge(int keyspace, int limit) {
      this(keyspace, limit, false);
    }

    /** Returns the operation that removes the same entries. */
    public DeleteRangeOperation removal() {
      return new DeleteRangeOperation(keyspace, KeyRange.all(), limit, isBounded);
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(isBounded ? CommandCodec.PURGE_BOUNDED : CommandCodec.PURGE)
          .number(keyspace)
          .number(limit);
    }

    @Override
    public void addCostTo(WriteCost cost) {
      removal().addCostTo(cost);
    }
  }

  /**
   * Advances the group's time. If that is a jump, leases are extended by the same amount before any
   * command of the log entry runs.
   */
  record Advance(long time) implements Command {
    /** The maximum number of leases that a jump extends. */
    public static final int MAX_LEASES = 10_000;

    private static final int MAX_BYTES_PER_LEASE = 800;

    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.ADVANCE).number(time);
    }

    @Override
    public void addCostTo(WriteCost cost) {
      cost.rewrite((long) MAX_LEASES * MAX_BYTES_PER_LEASE);
    }

    @Override
    public long notBefore() {
      return time;
    }
  }

  /**
   * A step of a pool's split. Each names the attempt that it belongs to, and a group rejects the
   * steps of earlier attempts, so a step may be sent twice or arrive late.
   */
  sealed interface SplitStep extends Command {}

  /**
   * Changes the group's role. The result is {@link Result.Updated}, with the number of transactions
   * that are prepared here or, once the group is sealed, whose decision it must still pass on.
   */
  record SetRole(long attempt, ShardRole role) implements SplitStep {
    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.SET_ROLE).number(attempt).number(role.number());
    }
  }

  /** Starts an attempt on a child. The result is {@link Result.Filled}. */
  record ResumeFill(long attempt) implements SplitStep {
    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.RESUME_FILL).number(attempt);
    }
  }

  /**
   * Stores the page with the number {@code step}, from 1, in a child. The result is {@link
   * Result.Filled}.
   */
  record Fill(long attempt, long step, CopyPage page) implements SplitStep {
    @Override
    public void encode(BinaryWriter out) {
      page.write(out.octet(CommandCodec.FILL).number(attempt).number(step));
    }

    @Override
    public boolean addsData() {
      return true;
    }

    @Override
    public long notBefore() {
      return page.time();
    }
  }

  /** One group's part in the two-phase commit of a transaction over several groups. */
  sealed interface TwoPhase extends Command {}

  /**
   * Locks the keys that a transaction reads and writes in this group, until {@link Resolve}.
   *
   * @param decider the group that records the decision
   * @param steps the steps to execute if the transaction commits
   * @param asOf the time for {@link PrepareMode#AS_OF}, and otherwise 0
   */
  record Prepare(
      TransactionId id,
      long decider,
      List<Precondition> checks,
      List<Operation> steps,
      PrepareMode mode,
      long asOf)
      implements TwoPhase {
    public Prepare {
      checks = List.copyOf(checks);
      steps = List.copyOf(steps);
    }

    /** Creates a prepare in the mode {@link PrepareMode#TIMED} or {@link PrepareMode#PLAIN}. */
    public Prepare(
        TransactionId id,
        long decider,
        List<Precondition> checks,
        List<Operation> steps,
        boolean isTimed) {
      this(id, decider, checks, steps, isTimed ? PrepareMode.TIMED : PrepareMode.PLAIN, 0);
    }

    /** Returns whether this is the lock of a snapshot, which has read nothing yet. */
    public boolean onlyLocks() {
      return steps.isEmpty()
          && checks.stream()
              .allMatch(check -> check instanceof Precondition.OfRange range && range.onlyLocks());
    }

    @Override
    public void encode(BinaryWriter out) {
      TransactionCodec.prepare(this, out);
    }

    @Override
    public long notBefore() {
      return asOf;
    }

    @Override
    public void addCostTo(WriteCost cost) {
      TransactionSteps.addCost(checks, steps, cost);
    }

    @Override
    public void addKeysTo(ReadWriteSet keys) {
      keys.add(checks, steps);
      if (mode.isExclusive()) {
        keys.excludeReaders();
      }
    }

    @Override
    public boolean addsData() {
      return steps.stream().anyMatch(Command::addsData);
    }
  }

  /**
   * Commits a transaction that all other groups have prepared, and executes this group's steps.
   *
   * @param others the groups that are prepared
   * @param failedCheck the check that failed if the steps are the "otherwise" branch, or else
   *     {@link Result.Transacted#ALL_HOLD}
   * @param results the results of all steps of the transaction, with gaps for this group's steps
   * @param places the position in {@code results} of each of this group's steps
   * @param notBefore the time of the latest prepare, or 0. The commit time is at least this, so
   *     commit times follow the order of transactions despite clock skew
   */
  record Decide(
      TransactionId id,
      List<Long> others,
      int failedCheck,
      List<Precondition> checks,
      List<Operation> steps,
      List<Result> results,
      List<Integer> places,
      long notBefore)
      implements TwoPhase {
    public Decide {
      others = List.copyOf(others);
      checks = List.copyOf(checks);
      steps = List.copyOf(steps);
      results = List.copyOf(results);
      places = List.copyOf(places);
    }

    @Override
    public void encode(BinaryWriter out) {
      TransactionCodec.id(
          id, out.octet(notBefore == 0 ? CommandCodec.DECIDE : CommandCodec.DECIDE_TIMED));
      out.list(others, out::number).number(failedCheck + 1);
      TransactionCodec.checks(checks, out);
      TransactionCodec.steps(steps, out);
      out.list(results, result -> out.bytes(ResultCodec.encode(result)));
      out.list(places, place -> out.number(place));
      if (notBefore != 0) {
        out.number(notBefore);
      }
    }

    @Override
    public void addCostTo(WriteCost cost) {
      TransactionSteps.addCost(checks, steps, cost);
      cost.result(ResultCodec.length(new Result.Transacted(failedCheck, results)));
    }

    @Override
    public void addKeysTo(ReadWriteSet keys) {
      keys.add(checks, steps);
    }

    @Override
    public boolean addsData() {
      return steps.stream().anyMatch(Command::addsData);
    }
  }

  /**
   * Takes the place of {@link Decide} when a check failed in another group. If an earlier attempt
   * committed, the session returns that attempt's result instead.
   */
  record Decline(int failedCheck) implements TwoPhase {
    /**
     * Added to the index of the failed check. It marks the index as relative to the request; the
     * decider's other results index its own checks.
     */
    public static final int OFFSET = 1 << 24;

    @Override
    public void encode(BinaryWriter out) {
      out.octet(CommandCodec.DECLINE).number(failedCheck);
    }
  }

  /** Asks the deciding group for a transaction's outcome, and aborts it if it is undecided. */
  record Abort(TransactionId id) implements TwoPhase {
    @Override
    public void encode(BinaryWriter out) {
      TransactionCodec.id(id, out.octet(CommandCodec.ABORT));
    }
  }

  /** Executes or discards the prepared steps, and unlocks. The commit time is 0 for an abort. */
  record Resolve(TransactionId id, long time) implements TwoPhase {
    @Override
    public void encode(BinaryWriter out) {
      TransactionCodec.id(id, out.octet(CommandCodec.RESOLVE)).number(time);
    }

    @Override
    public long notBefore() {
      return time;
    }
  }

  /** Deletes the record of a decision once all groups have resolved the transaction. */
  record Forget(TransactionId id) implements TwoPhase {
    @Override
    public void encode(BinaryWriter out) {
      TransactionCodec.id(id, out.octet(CommandCodec.FORGET));
    }
  }
}
