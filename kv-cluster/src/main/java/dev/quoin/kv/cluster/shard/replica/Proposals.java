package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.CombinedWrites;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.core.operation.WriteView;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches commands into log entries and proposes them. Each command gets its own result. While the
 * maximum number of entries is in flight, new commands accumulate, so batches grow with the load.
 *
 * <p>{@link #submit}, {@link #flush}, {@link #tick} and {@link #stop} are thread-safe; everything
 * else runs on the Raft loop. Futures complete on the loop, the apply thread or the caller's
 * thread.
 *
 * <p><b>Failures.</b> A command that is rejected, times out or is cancelled before it is proposed
 * is NOT_APPLIED. A proposed command cannot be withdrawn: it gets a result or is IN_DOUBT.
 *
 * <p>By default, one entry is in flight. More would gain nothing, because MicroRaft keeps only one
 * request in flight to each follower.
 */
final class Proposals {
  /**
   * The maximum cost of an entry with several commands, so that none lacks room because of the
   * others.
   */
  private static final long MAX_SHARED_BYTES = WriteView.MAX_LOG_ENTRY_BYTES - (2 << 20);

  /** The same for large results. The rest is for the small ones, which a cost does not count. */
  private static final long MAX_SHARED_RESULT_BYTES = WriteCost.MAX_RESULT_BYTES - (1 << 20);

  /** The maximum size of an entry during a split, so that the copy is faster than the writers. */
  private static final int MAX_BYTES_WHILE_COPIED = 512 << 10;

  /** The period at which all groups flush deferred commands together, to share a sync. */
  private static final long FLUSH_PERIOD_NANOS = 25_000_000;

  private static final Comparator<PendingCommand> BY_SESSION =
      Comparator.comparingLong(command -> command.submission.session());

  private final Proposer proposer;
  private final HybridLogicalClock hybridClock;
  private final Clock clock;
  private final ReplicaOptions options;
  private final ReplicaListener listener;
  private final Supplier<@Nullable KeyspaceStateMachine> state;
  private final SerialTask turns;

  private final ConcurrentLinkedQueue<PendingCommand> inbox = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<PendingCommand> deferred = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile boolean expiring;
  private volatile long flushPeriod;

  /** When a command other than a put or delete was last submitted. */
  private volatile long otherCommandNanos;

  private volatile @Nullable KvException stopped;

  /** Confined to the Raft loop. */
  private final ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();

  /** An entry leaves as soon as it ends, because it holds its commands' values. */
  private final ConcurrentLinkedQueue<PendingEntry> proposed = new ConcurrentLinkedQueue<>();

  /** {@code state} returns null while the state machine is being replaced. */
  Proposals(
      ReplicaParts parts,
      HybridLogicalClock hybridClock,
      Supplier<@Nullable KeyspaceStateMachine> state) {
    this.state = state;
    this.proposer = parts.proposer();
    this.hybridClock = hybridClock;
    this.clock = parts.platform().clock();
    this.otherCommandNanos = clock.nanos();
    this.options = parts.options();
    this.listener = parts.listener();
    this.turns = new SerialTask(parts.loop(), this::turn);
  }

  /**
   * Admits a command. It is dropped if its deadline passes, or the caller completes its future,
   * before it is proposed.
   *
   * @return the result; fails with INVALID_ARGUMENT, TOO_LARGE, OVERLOADED, CLOSED or a Raft
   *     failure, such as UNAVAILABLE if this replica is not the leader
   */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    Completion.Future result = new Completion.Future();
    submit(submission, deadlineNanos, result);
    return result;
  }

  /** Like {@link #submit(Submission, long)}, but reports the outcome to {@code completion}. */
  void submit(Submission submission, long deadlineNanos, Completion completion) {
    PendingCommand command;
    try {
      command = PendingCommand.of(submission, deadlineNanos, completion);
      checkFits(command.submission.command());
    } catch (KvException e) {
      completion.failed(e);
      return;
    }

    boolean isTooMany = count.incrementAndGet() > options.commands();
    if (bytes.addAndGet(command.bytes) > options.commandBytes() || isTooMany) {
      release(List.of(command));
      completion.failed(
          KvException.notApplied(
              ErrorCode.OVERLOADED,
              isTooMany
                  ? "too many commands are queued or in flight (limit: " + options.commands() + ")"
                  : "queued and in-flight commands exceed the limit of %s bytes"
                      .formatted(options.commandBytes())));
    } else if (isDeferred(submission.command())) {
      deferred.add(command);
      if (stopped != null) {
        flush();
      }
    } else {
      admitDeferred();
      inbox.add(command);
      // While the maximum number of entries is in flight, the next decision starts a turn.
      if (inFlight.get() < options.entriesInFlight() || stopped != null) {
        turns.run();
      }
    }
  }

  private void checkFits(Command command) {
    KeyspaceStateMachine machine = state.get();
    if (!CombinedWrites.hasOnlyWrites(command)) {
      otherCommandNanos = clock.nanos();
      WriteCost.of(command)
          .check(machine == null ? EngineLimits.GUARANTEED_BATCH_BYTES : machine.maxBatchBytes());
    }
    if (machine != null && machine.lacksTableFor(command)) {
      throw KvException.notApplied(
          ErrorCode.OVERLOADED,
          "the shard must delete the entries of dropped keyspaces before it stores a new keyspace; retry later");
    }
  }

  /**
   * Returns whether a command cleans up after a transaction. No client waits for it, so it joins
   * the next entry instead of costing a sync that would delay the next write.
   */
  private boolean isDeferred(Command command) {
    if (command instanceof Command.Resolve resolve) {
      KeyspaceStateMachine machine = state.get();
      return resolve.time() == 0 || (machine != null && machine.onlyChecks(resolve.id()));
    }
    return command instanceof Command.Forget;
  }

  private void admitDeferred() {
    for (PendingCommand next = deferred.poll(); next != null; next = deferred.poll()) {
      inbox.add(next);
    }
  }

  /** Returns whether a command other than a put or delete was submitted recently. */
  boolean hadOtherCommandWithin(long nanos) {
    return clock.nanos() - otherCommandNanos < nanos;
  }

  /** Proposes deferred commands without waiting for another command. */
  void flush() {
    if (!deferred.isEmpty()) {
      admitDeferred();
      turns.run();
    }
  }

  /** Proposes deferred commands and fails expired ones. Call it on each tick of the node. */
  void tick(long now) {
    long next = Math.floorDiv(now, FLUSH_PERIOD_NANOS);
    if (next != flushPeriod) {
      flushPeriod = next;
      flush();
    }
    if (count.get() > 0) {
      expiring = true;
      turns.run();
    }
  }

  /**
   * Rejects further commands. The next loop turn fails queued commands as NOT_APPLIED and proposed
   * ones as IN_DOUBT, so the loop must still be running.
   */
  void stop(KvException why) {
    stopped = why;
    admitDeferred();
    turns.run();
  }

  private void turn() {
    for (PendingCommand next = inbox.poll(); next != null; next = inbox.poll()) {
      waiting.add(next);
    }
    KvException why = stopped;
    if (why != null) {
      dropAll(why);
      return;
    }
    if (expiring) {
      expiring = false;
      expireNow();
    }
    while (!waiting.isEmpty() && inFlight.get() < options.entriesInFlight()) {
      proposeNext();
    }
  }

  private void proposeNext() {
    long now = clock.nanos();
    List<PendingCommand> commands =
        new ArrayList<>(Math.min(waiting.size(), EntryCodec.MAX_COMMANDS));
    int size = 0;
    long costBytes = 0;
    long resultBytes = 0;
    boolean mayHaveNoRoom = false;
    KeyspaceStateMachine machine = state.get();
    int maxBytes =
        machine != null && machine.isBeingCopied() ? MAX_BYTES_WHILE_COPIED : Integer.MAX_VALUE;
    while (!waiting.isEmpty()) {
      PendingCommand next = waiting.element();
      if (dropIfDone(next, now)) {
        waiting.remove();
        continue;
      }
      Command command = next.submission.command();
      WriteCost cost = machine == null ? WriteCost.of(command) : machine.cost(command);
      costBytes += cost.logEntryBytes();
      resultBytes += cost.resultBytes();
      boolean isFull =
          !commands.isEmpty()
              && ((mayHaveNoRoom && !cost.removesExpired())
                  || costBytes > MAX_SHARED_BYTES
                  || resultBytes > MAX_SHARED_RESULT_BYTES
                  || size + next.bytes > maxBytes);
      if (isFull || !EntryCodec.fits(commands.size(), size, next.bytes)) {
        break;
      }
      commands.add(waiting.remove());
      size += next.bytes;
      mayHaveNoRoom = cost.removesExpired() && machine != null && machine.hasExpiring();
    }
    if (commands.isEmpty()) {
      return;
    }
    groupBySession(commands);
    List<Submission> submissions = new ArrayList<>(commands.size());
    for (PendingCommand command : commands) {
      submissions.add(command.submission);
    }
    Bytes payload = EntryCodec.encode(hybridClock.next(), submissions, size, true);
    PendingEntry entry = new PendingEntry(commands, submissions, this::decided, this::ended);
    inFlight.incrementAndGet();
    proposed.add(entry);
    listener.proposed(commands.size(), payload.length());
    proposer.propose(payload, entry);
  }

  /**
   * Makes the puts and deletes of each session adjacent, so that they share a log command. The
   * writes of one session keep their order, and no write passes another kind of command.
   */
  private static void groupBySession(List<PendingCommand> commands) {
    int from = 0;
    for (int end = 0; end <= commands.size(); end++) {
      if (end == commands.size()
          || !CombinedWrites.accepts(commands.get(end).submission.command())) {
        if (end - from > 2) {
          commands.subList(from, end).sort(BY_SESSION);
        }
        from = end + 1;
      }
    }
  }

  private void decided() {
    inFlight.decrementAndGet();
    turns.run();
  }

  private void ended(PendingEntry entry) {
    proposed.remove(entry);
    release(entry.commands());
  }

  /** Releases a command that has expired or was cancelled, and returns whether it did. */
  private boolean dropIfDone(PendingCommand command, long now) {
    if (command.isLateAt(now)) {
      command.failed(
          KvException.notApplied(
              ErrorCode.DEADLINE_EXCEEDED, "the deadline passed before the write was proposed"));
    }
    if (!command.isDone()) {
      return false;
    }
    release(List.of(command));
    return true;
  }

  private void expireNow() {
    long now = clock.nanos();
    for (Iterator<PendingCommand> all = waiting.iterator(); all.hasNext(); ) {
      if (dropIfDone(all.next(), now)) {
        all.remove();
      }
    }
    for (PendingEntry entry : proposed) {
      entry.expire(now);
    }
  }

  private void dropAll(KvException why) {
    for (PendingCommand command : waiting) {
      release(List.of(command));
      command.failed(ReplicaErrors.notApplied(why));
    }
    waiting.clear();
    for (PendingEntry entry : proposed) {
      entry.inDoubt(why);
    }
  }

  private void release(List<PendingCommand> commands) {
    long size = 0;
    for (PendingCommand command : commands) {
      size += command.bytes;
    }
    count.addAndGet(-commands.size());
    bytes.addAndGet(-size);
  }
}
