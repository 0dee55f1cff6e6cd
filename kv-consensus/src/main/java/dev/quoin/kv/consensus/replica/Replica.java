package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Query;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.export.EngineExport;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group's replica: takes commands on their way into the group's log, and applies what is
 * committed to an engine, apart from the consensus loop.
 *
 * <pre>
 *   submit ──▶ Proposals ──▶ Proposer … the log, a majority … committed ──▶ Applier ──▶ engine
 *                 one entry per turn                                          │
 *   result  ◀──── PendingEntry ◀──────────────────────────────────────────────┤
 *   linearizable ──▶ ReadBatcher ──▶ one quorum round ──▶ AppliedWaiters ◀────┘
 * </pre>
 *
 * Thread-safe. Futures complete on threads that must not be held up: what takes long or blocks goes
 * elsewhere. The engine is its opener's, who closes it after this.
 */
public final class Replica implements AutoCloseable {
  private final Clock clock;
  private final ReplicaListener listener;
  private final HybridLogicalClock stamps;
  private final Proposals proposals;
  private final AppliedWaiters waiters;
  private final ReadBatcher batcher;
  private final LockWaitQueue waiting;
  private final Applier applier;
  private final EntryTraces traces;
  private final SessionKeeper sessions;
  private final ExpiryKeeper expiries;
  private final TimeJumps jumps;
  private final BoundedExecutor lane;
  private final ChangeHistory history;
  private final AtomicBoolean failed = new AtomicBoolean();
  private volatile boolean leading;

  /** Makes the replica of a state machine, which goes on where that was left. */
  public Replica(KeyspaceStateMachine machine, ReplicaParts parts) {
    ReplicaOptions options = parts.options();
    this.clock = parts.platform().clock();
    this.listener = parts.listener();
    this.stamps = new HybridLogicalClock(clock, machine.appliedTimestamp());
    this.proposals =
        new Proposals(parts.proposer(), parts.loop(), stamps, clock, options, listener);
    this.waiting = new LockWaitQueue(this::order, proposals::flush, this::leaderState, clock);
    this.waiters = new AppliedWaiters(machine.appliedIndex(), options.reads(), this::hurry);
    this.batcher =
        new ReadBatcher(parts.readIndex(), waiters, parts.loop(), clock, options.reads(), listener);
    this.sessions = new SessionKeeper(proposals, stamps, clock, options);
    this.expiries = new ExpiryKeeper(proposals, stamps, clock);
    this.jumps = new TimeJumps(proposals, stamps, clock);
    this.lane = new BoundedExecutor(parts.platform().scheduler()::execute, 1);
    this.history =
        new ChangeHistory(
            parts.history(), parts.platform(), StoredChange.endOf(machine.appliedIndex()));
    this.traces = new EntryTraces(parts.platform().tracer());
    this.applier =
        new Applier(
            machine,
            parts.log(),
            waiters,
            history,
            stamps,
            parts.applying(),
            parts.platform().scheduler(),
            clock,
            options,
            listener,
            traces,
            this::fail);
  }

  /** Returns whether committed entries wait for room on the disk, so that reads are behind. */
  public boolean lacksRoom() {
    return applier.isHeld();
  }

  /**
   * Submits a command, which becomes part of the next entry if this replica leads.
   *
   * <p>The deadline drops it before it is proposed, NOT_APPLIED, and never after: then its caller
   * is told IN_DOUBT while it goes on. So does whoever completes the future himself before.
   *
   * @param deadlineNanos when its time is up, on the platform's clock
   * @return its result once it is applied here; fails with INVALID_ARGUMENT, TOO_LARGE, OVERLOADED,
   *     DEADLINE_EXCEEDED, CLOSED, or what the proposer says
   */
  public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    return waiting.submit(submission, deadlineNanos);
  }

  private CompletableFuture<Applied> order(Submission submission, long deadlineNanos) {
    if (applier.isHeld()) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(
              ErrorCode.NO_SPACE, "the disk is full: entries wait for room in the engine"));
    }
    KeyspaceStateMachine machine = applier.machine();
    KvException refusal = machine == null ? null : sessions.refusal(submission, machine);
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    jumps.prepareFor(submission.command(), deadlineNanos);
    return proposals.submit(submission, deadlineNanos);
  }

  /**
   * Returns a future that is completed once {@link #read} sees everything that was acknowledged
   * before this call, by a quorum round that it shares with other reads.
   */
  public CompletableFuture<Long> linearizable(long deadlineNanos) {
    return batcher.ready(deadlineNanos);
  }

  /**
   * Returns a future that is completed once {@link #read} sees every entry up to {@code index},
   * which is what a session has seen.
   *
   * @return the index of the last entry that is applied
   */
  public CompletableFuture<Long> sequential(long index, long deadlineNanos) {
    CompletableFuture<Long> ready = new CompletableFuture<>();
    waiters.await(index, deadlineNanos, ready);
    return ready;
  }

  /**
   * Reads the state as it is now, on the caller's thread.
   *
   * @throws KvException as the read; UNAVAILABLE while the state is replaced by another replica's
   */
  public <T extends @Nullable Object> T read(Function<KeyspaceStateMachine, T> read) {
    KeyspaceStateMachine machine = applier.machine();
    if (machine == null) {
      throw replaced(null);
    }
    try {
      return read.apply(machine);
    } catch (KvException e) {
      throw e.code() == ErrorCode.CLOSED && applier.machine() != machine ? replaced(e) : e;
    }
  }

  /**
   * Does a short read when this replica is ready for it, on a thread of the scheduler.
   *
   * @param ready what {@link #linearizable} or {@link #sequential} has returned
   * @return what was read, or why not: NOT_APPLIED
   */
  public <T> CompletableFuture<T> readWhen(
      CompletableFuture<Long> ready, Function<KeyspaceStateMachine, T> read) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    var unused =
        ready.whenComplete(
            (index, failure) -> {
              if (failure == null) {
                lane.execute(() -> complete(answer, read));
              } else {
                answer.completeExceptionally(failure);
              }
            });
    return answer;
  }

  private <T> void complete(CompletableFuture<T> answer, Function<KeyspaceStateMachine, T> read) {
    try {
      answer.complete(read(read));
    } catch (RuntimeException | Error e) {
      answer.completeExceptionally(e);
    }
  }

  private static KvException replaced(@Nullable KvException cause) {
    String why = "the replica is closed or takes over the state of another one";
    return cause == null
        ? KvException.notApplied(ErrorCode.UNAVAILABLE, why)
        : KvException.notApplied(ErrorCode.UNAVAILABLE, why, cause);
  }

  /** Answers what has changed, as {@link ChangeHistory#read}. */
  public CompletableFuture<Response.Changes.Part> changes(Query.ReadChanges query) {
    return history.read(query);
  }

  /** Returns the state in use, unless it is being replaced. A full disk has it opened anew. */
  public Optional<KeyspaceStateMachine> machine() {
    return Optional.ofNullable(applier.machine());
  }

  /** Returns the last changes. */
  public ChangeHistory history() {
    return history;
  }

  /** Returns the group's hybrid time, by which its entries, sessions and transactions expire. */
  public long now() {
    return stamps.now();
  }

  /**
   * Applies an entry without effect, after which the group's time is past a millisecond.
   *
   * @param reachedMillis the latest time that any group of the cluster is known to have reached
   */
  public CompletableFuture<Applied> advance(long millis, long reachedMillis, long deadlineNanos) {
    long time = EngineExport.timeAfter(stamps, millis, reachedMillis);
    if (jumps.isJump(time)) {
      return submit(Submission.of(new Command.Advance(time)), deadlineNanos);
    }
    stamps.observe(time);
    return submit(Submission.of(new Command.ExpireSessions(0)), deadlineNanos);
  }

  /** Takes note that an entry which is yet to come is part of traces. */
  public void traced(TracedEntry entry) {
    traces.expect(entry);
  }

  /**
   * Takes an entry that is committed, in order of the index. Entries between that never come, such
   * as changes of members, are read from the log. One that was taken before does nothing.
   *
   * @param pending what {@link Proposer#propose} was handed with it, if that was in this process
   */
  public void committed(long index, Bytes payload, @Nullable PendingEntry pending) {
    applier.committed(index, payload, pending);
  }

  /**
   * Takes note that the log is committed up to {@code index}: what was not taken is read from it.
   * At start this replays the gap between the engine and what the consensus library restores.
   */
  public void committedTo(long index) {
    applier.committedTo(index);
  }

  /**
   * Puts another state in the place of this one, between two batches, unless this one has reached
   * it meanwhile.
   *
   * @param index the last entry that the other one holds
   * @param other closes the engine and opens the other one; runs on the thread that applies, while
   *     nobody uses either. If it fails, so does the replica
   * @return is completed when everything up to {@code index} is applied; never if the replica ends
   */
  public CompletableFuture<Void> replace(long index, Supplier<KeyspaceStateMachine> other) {
    return applier.replace(index, other);
  }

  /** Says whether this replica leads its group. */
  public void leading(boolean now) {
    leading = now;
  }

  /**
   * Looks for what is due: entries that nobody waits for, deadlines, the engine's sync, idle
   * sessions, expired entries. Call it every 10-50 ms.
   */
  public void tick() {
    long now = clock.nanos();
    proposals.tick(now);
    waiting.tick();
    waiters.expire(now);
    batcher.expire(now);
    applier.tick(now);
    KeyspaceStateMachine machine = leaderState();
    if (machine != null) {
      sessions.tick(machine);
      expiries.tick(machine);
    }
  }

  /**
   * Protects leases from forward jumps of the group's time. Call it every 10-50 ms, once the
   * cluster has feature level 7.
   */
  public void protectLeases() {
    KeyspaceStateMachine machine = applier.machine();
    if (machine != null && machine.hasExpiring()) {
      jumps.tick(leading);
    }
  }

  private @Nullable KeyspaceStateMachine leaderState() {
    return leading ? applier.machine() : null;
  }

  /** Returns the last entry that was committed here: up to there a leader's reads must see. */
  public long committedIndex() {
    return applier.handed();
  }

  /** Returns the last entry that was applied. */
  public long appliedIndex() {
    return applier.applied();
  }

  /** Returns the last entry that is known to have survived the loss of power, in the engine. */
  public long durableIndex() {
    return applier.durable();
  }

  /** Returns why something cannot be read now, and sees to it that it soon can. */
  public KvException held() {
    proposals.flush();
    return Failures.held();
  }

  private void hurry() {
    applier.hurry();
  }

  private void fail(Throwable error) {
    if (failed.compareAndSet(false, true)) {
      end(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, "the replica has failed and stops: " + error.getMessage()));
      listener.failed(error);
    }
  }

  /**
   * Ends the replica: reads and what was not proposed are NOT_APPLIED, what was is IN_DOUBT. Done
   * while the loop still runs. May be called twice.
   */
  @Override
  public void close() {
    end(KvException.notApplied(ErrorCode.CLOSED, "the replica is closed"));
  }

  private void end(KvException why) {
    leading = false;
    proposals.stop(why);
    waiting.tick();
    batcher.stop(why);
    applier.stop();
    waiters.stop(why);
  }
}
