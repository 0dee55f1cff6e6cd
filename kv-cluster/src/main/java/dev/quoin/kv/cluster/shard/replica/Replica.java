package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.export.EngineExport;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group's replica, independent of the consensus algorithm. It batches commands into log entries
 * and applies committed entries to an engine, off the Raft loop.
 *
 * <pre>
 *   submit ──▶ Proposals ──▶ Proposer … the log, a majority … committed ──▶ Applier ──▶ engine
 *                 one entry per turn                                          │
 *   result  ◀──── PendingEntry ◀──────────────────────────────────────────────┤
 *   linearizable ──▶ ReadBatcher ──▶ one quorum round ──▶ AppliedWaiters ◀────┘
 * </pre>
 *
 * Thread-safe. Callbacks of the returned futures must be fast and must not block. The caller owns
 * the engine and closes it after closing the replica.
 */
public final class Replica implements AutoCloseable {
  /** How long a new watch waits for prepared transactions. It then starts before their changes. */
  private static final Duration RESOLVE_TIMEOUT = Duration.ofMillis(200);

  private static final long READ_RECENTLY_NANOS = Duration.ofSeconds(5).toNanos();

  private final Clock clock;
  private final ReplicaListener listener;
  private final HybridLogicalClock hybridClock;
  private final Proposals proposals;
  private final AppliedWaiters waiters;
  private final ReadBatcher batcher;
  private final LockWaitQueue lockWaiters;
  private final Applier applier;
  private final EntryTraces traces;
  private final SessionKeeper sessions;
  private final ExpiryKeeper expiries;
  private final TimeJumps jumps;
  private final ChangeHistory history;
  private final ReplicaMemory memory;
  private final AtomicBoolean failed = new AtomicBoolean();
  private volatile boolean leading;
  private volatile long readAtNanos;

  /** Creates a replica that resumes at the applied index of {@code machine}. */
  public Replica(KeyspaceStateMachine machine, ReplicaParts parts) {
    ReplicaOptions options = parts.options();
    this.clock = parts.platform().clock();
    this.listener = parts.listener();
    this.hybridClock = new HybridLogicalClock(clock, machine.appliedTimestamp());
    this.proposals = new Proposals(parts, hybridClock, this::state);
    this.lockWaiters = new LockWaitQueue(this::propose, proposals::flush, this::leaderState, clock);
    this.waiters = new AppliedWaiters(machine.appliedIndex(), options.reads(), this::applyNow);
    this.batcher = new ReadBatcher(parts.readIndex(), waiters, clock, options.reads(), listener);
    this.sessions = new SessionKeeper(proposals, hybridClock, parts);
    this.expiries = new ExpiryKeeper(proposals, hybridClock, parts, this::leaderState);
    this.jumps = new TimeJumps(proposals, hybridClock, clock);
    this.history =
        new ChangeHistory(
            parts.history(), parts.platform(), StoredChange.endOf(machine.appliedIndex()));
    this.traces = new EntryTraces(parts.platform().tracer());
    this.applier =
        new Applier(
            machine, parts, waiters, history, hybridClock, traces, () -> leading, this::fail);
    this.readAtNanos = clock.nanos();

    this.memory = parts.memory();
    memory.add(this);
  }

  /** Returns whether committed entries are waiting for disk space, which makes reads lag. */
  public boolean isStalledOnDisk() {
    return applier.isStalled();
  }

  /**
   * Submits a command, which joins the next entry if this replica is the leader.
   *
   * <p>If the deadline passes before the command is proposed, it is dropped as NOT_APPLIED. After
   * that, it fails as IN_DOUBT but may still be applied. Cancelling the future likewise drops the
   * command only if it has not been proposed.
   *
   * @param deadlineNanos the deadline on the platform's clock
   * @return the result once this replica has applied the command; fails with INVALID_ARGUMENT,
   *     TOO_LARGE, OVERLOADED, DEADLINE_EXCEEDED, CLOSED or the proposer's failure
   */
  public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    return lockWaiters.submit(submission, deadlineNanos);
  }

  /**
   * Makes new transactions wait before they lock keys of a query, until the returned task runs.
   * Other writes are not affected.
   */
  public Runnable holdBackTransactions(Query query) {
    return lockWaiters.addReader(query);
  }

  /**
   * Submits a put or delete without a future. Unlike {@link #submit}, it does not wait for locked
   * keys, but fails with CONFLICT.
   */
  public void submitWrite(Submission write, long deadlineNanos, Completion completion) {
    KvException obstacle = obstacle();
    if (obstacle != null) {
      completion.failed(obstacle);
    } else {
      proposals.submit(write, deadlineNanos, completion);
    }
  }

  /** Returns why this replica cannot apply a write now, or null if it can. */
  private @Nullable KvException obstacle() {
    if (damage().pausesApplying()) {
      return damage().tryElsewhere();
    }
    return !applier.isStalled()
        ? null
        : KvException.notApplied(
            ErrorCode.NO_SPACE,
            "the disk is full and committed entries cannot be applied; writes resume once space is freed");
  }

  private CompletableFuture<Applied> propose(Submission submission, long deadlineNanos) {
    KvException obstacle = obstacle();
    if (obstacle != null) {
      return CompletableFuture.failedFuture(obstacle);
    }
    KeyspaceStateMachine machine = applier.machine();
    if (machine != null
        && !machine.isServing()
        && !KeyspaceStateMachine.ignoresRole(submission.command())) {
      return CompletableFuture.failedFuture(KeyspaceStateMachine.NOT_SERVING.toException());
    }
    KvException refusal = machine == null ? null : refusal(submission, machine);
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    jumps.prepareFor(submission.command(), deadlineNanos);
    return proposals.submit(submission, deadlineNanos);
  }

  /** Returns why there is no memory for the state that a command would add, or null. */
  private @Nullable KvException refusal(Submission submission, KeyspaceStateMachine machine) {
    return submission.command() instanceof Command.Prepare prepare
        ? memory.refusal(prepare)
        : sessions.refusal(submission, machine);
  }

  /**
   * Returns a future that completes once {@link #read} sees every write acknowledged before this
   * call. Concurrent reads share a quorum round.
   */
  public CompletableFuture<Long> linearizable(long deadlineNanos) {
    return batcher.ready(deadlineNanos);
  }

  /**
   * Returns a future that completes with the applied index once {@link #read} sees every entry up
   * to {@code index}, the last one that a session has observed.
   */
  public CompletableFuture<Long> sequential(long index, long deadlineNanos) {
    CompletableFuture<Long> ready = new CompletableFuture<>();
    waiters.await(index, deadlineNanos, ready);
    return ready;
  }

  /**
   * Reads the current state on the caller's thread.
   *
   * @throws KvException if the read fails; UNAVAILABLE while a snapshot is being installed, and
   *     instead of DAMAGED or IO_ERROR if another replica is healthy
   */
  public <T extends @Nullable Object> T read(Function<KeyspaceStateMachine, T> read) {
    KeyspaceStateMachine machine = applier.machine();
    if (machine == null) {
      throw replaced(null);
    }
    try {
      return read.apply(machine);
    } catch (KvException e) {
      if (applier.machine() != machine) {
        throw e.code() == ErrorCode.CLOSED || e.code() == ErrorCode.DAMAGED ? replaced(e) : e;
      }
      throw damage().recordRead(e) && damage().hasHealthyPeer() ? damage().tryElsewhere() : e;
    }
  }

  public Damage damage() {
    return applier.damage();
  }

  /**
   * Fails the reads that are waiting for a quorum round or for entries to be applied, so that they
   * try another replica.
   */
  public void rejectWaitingReads() {
    if (waiters.size() > 0 || batcher.isBusy()) {
      KvException why =
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, "this replica is not keeping up; try another replica");
      batcher.failAll(why);
      waiters.failAll(why);
    }
  }

  /**
   * Runs a short read on {@code executor} once {@code ready} completes.
   *
   * @param ready the future returned by {@link #linearizable} or {@link #sequential}
   * @return the result of the read; every failure is NOT_APPLIED
   */
  public <T> CompletableFuture<T> readWhen(
      CompletableFuture<Long> ready, Executor executor, Function<KeyspaceStateMachine, T> read) {
    readAtNanos = clock.nanos();
    CompletableFuture<T> result = new CompletableFuture<>();
    var _ =
        ready.whenComplete((index, failure) -> {
          if (failure == null) {
            executor.execute(() -> complete(result, read));
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  private <T> void complete(CompletableFuture<T> result, Function<KeyspaceStateMachine, T> read) {
    try {
      result.complete(read(read));
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }

  private static KvException replaced(@Nullable KvException cause) {
    String why = "the replica is closed, has no usable data or is installing a snapshot";
    return new KvException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, why, cause);
  }

  /** Returns changes for a watch. See {@link ChangeHistory#read}. */
  public CompletableFuture<Response.Changes.Part> changes(Query.ReadChanges query) {
    return query.from() == Query.ReadChanges.NOW ? beginWatch(query) : history.read(query);
  }

  private CompletableFuture<Response.Changes.Part> beginWatch(Query.ReadChanges query) {
    Query range = new Query.Count(query.keyspace(), query.range());
    return resolved(range, applier.applied(), clock.nanos() + RESOLVE_TIMEOUT.toNanos())
        .handle((index, timeout) -> query)
        .thenCompose(history::read);
  }

  /** Returns the changed keys, once the history has every write that returned before this call. */
  public CompletableFuture<ReadResult> keys(
      Query.ReadKeys query, Executor executor, long deadlineNanos) {
    CompletableFuture<Long> ready =
        linearizable(deadlineNanos)
            .thenCompose(index -> resolved(query, index, deadlineNanos))
            // An entry counts as applied just before its changes reach the history.
            .thenCompose(index -> sequential(index, deadlineNanos));
    return readWhen(
        ready,
        executor,
        machine -> {
          // After a split, writes go to the children.
          if (!machine.isServing()) {
            throw KeyspaceStateMachine.NOT_SERVING.toException();
          }
          return new ReadResult(machine.visibleIndex(), history.keys(query).toResponse());
        });
  }

  /**
   * Waits for the transactions that locked a range up to a log index. A coordinator of an earlier
   * release responds before the participants have applied them.
   */
  private CompletableFuture<Long> resolved(Query range, long preparedBy, long deadlineNanos) {
    long applied = applier.applied();
    KeyspaceStateMachine machine = applier.machine();
    if (machine != null && machine.locks().firstIndex(range) <= preparedBy) {
      return sequential(applied + 1, deadlineNanos)
          .thenCompose(next -> resolved(range, preparedBy, deadlineNanos));
    }
    // A lock is released just before its changes reach the history.
    long visible = machine == null ? applied : machine.visibleIndex();
    return visible > applied
        ? sequential(visible, deadlineNanos)
        : CompletableFuture.completedFuture(applied);
  }

  /** Returns the current state machine, unless it is being replaced. A full disk reopens it. */
  public Optional<KeyspaceStateMachine> machine() {
    return Optional.ofNullable(applier.machine());
  }

  public ChangeHistory history() {
    return history;
  }

  /** Returns the group's hybrid time, used to expire entries, sessions and transactions. */
  public long now() {
    return hybridClock.now();
  }

  /**
   * Commits a no-op entry that advances the group's time past {@code millis}.
   *
   * @param reachedMillis the latest time that any group of the cluster is known to have reached
   */
  public CompletableFuture<Applied> advance(long millis, long reachedMillis, long deadlineNanos) {
    long time = EngineExport.timeAfter(hybridClock, millis, reachedMillis);
    if (jumps.isJump(time)) {
      return submit(Submission.of(new Command.Advance(time)), deadlineNanos);
    }
    hybridClock.observe(time);
    return submit(Submission.of(new Command.ExpireSessions(0)), deadlineNanos);
  }

  /** Returns the hybrid time of an applied entry of {@link #advance}, or 0 if it is unknown. */
  public long sealTime(long index) {
    return applier.seals().at(index);
  }

  /** Records the trace contexts of an entry that has not arrived yet. */
  public void traced(TracedEntry entry) {
    traces.expect(entry);
  }

  /**
   * Accepts a committed entry. Calls must be in index order, and duplicates are ignored. Skipped
   * entries, such as membership changes, are read from the log.
   *
   * @param pending the object passed to {@link Proposer#propose}, if this process proposed the
   *     entry
   */
  public void committed(long index, Bytes payload, @Nullable PendingEntry pending) {
    applier.committed(index, payload, pending);
  }

  /**
   * Advances the commit index. Entries that were not passed to {@link #committed} are read from the
   * log. At startup, this replays the entries between the engine's state and the Raft snapshot.
   */
  public void committedTo(long index) {
    applier.committedTo(index);
  }

  /**
   * Replaces the state between two batches, unless {@code index} has been applied by then. A
   * damaged state is replaced unless a later entry has.
   *
   * @param index the applied index of the new state
   * @param other closes the engine and opens the new state. Runs on the apply thread while neither
   *     is in use. If the new state is unreadable, the replica is parked; any other failure stops
   *     it
   * @return a future that completes once {@code index} is applied, or never if the replica stops
   */
  public CompletableFuture<Void> replace(long index, Supplier<KeyspaceStateMachine> other) {
    return applier.replace(index, other);
  }

  /**
   * Applies committed entries that another replica has sent, and the local log may lack. It stops
   * early at a gap, on a full disk and at damage, as {@link #appliedIndex} then shows.
   *
   * @param commands the payloads from index {@code first} on; empty for an entry without a command
   * @return a future that completes afterwards, or never if the replica stops
   */
  public CompletableFuture<Void> applyFetched(long first, List<Bytes> commands) {
    return applier.applyFetched(first, commands);
  }

  /**
   * Stops using the state between two batches. Until it is replaced, the replica counts as damaged
   * and neither applies entries nor serves reads.
   *
   * @param release runs on the apply thread once the engine is out of use. If it fails, the replica
   *     fails
   * @return a future that completes after {@code release}, or never if the replica stops
   */
  public CompletableFuture<Void> abandon(KvException why, Runnable release) {
    return applier.abandon(why, release);
  }

  /**
   * Returns the state at exactly one log index, which the caller must close. The future is empty if
   * the replica has passed that index, or does not reach it by the deadline.
   */
  public CompletableFuture<Optional<FrozenState>> freezeAt(long index, long deadlineNanos) {
    return applier.freezeAt(index, deadlineNanos);
  }

  /** Like {@link #abandon}, for a replica that has not received any entry yet. */
  public void startWithoutState(KvException why) {
    applier.loseState(why);
  }

  /** Returns whether this replica is the leader, has a watch, or has served a read recently. */
  public boolean isInUse() {
    return leading || history.hasWaiters() || wasReadRecently();
  }

  /**
   * Returns whether callers would notice rare ticks. A put or delete needs none, but reads, watches
   * and the locks of transactions wait for work that a tick starts.
   */
  public boolean needsFrequentTicks() {
    return history.hasWaiters()
        || wasReadRecently()
        || proposals.hadOtherCommandWithin(READ_RECENTLY_NANOS);
  }

  private boolean wasReadRecently() {
    return clock.nanos() - readAtNanos < READ_RECENTLY_NANOS;
  }

  /** Sets whether this replica is its group's leader. */
  public void leading(boolean now) {
    leading = now;
  }

  /**
   * Runs periodic work: applies queued entries, enforces deadlines, syncs the engine, and removes
   * idle sessions and expired entries. Call it on each tick of the node.
   */
  public void tick() {
    long now = clock.nanos();
    proposals.tick(now);
    lockWaiters.tick();
    waiters.expire(now);
    batcher.expire(now);
    applier.tick(now);
    KeyspaceStateMachine machine = leaderState();
    if (machine != null && machine.isServing()) {
      sessions.tick(machine);
      expiries.tick(machine);
    }
  }

  /** Protects leases from forward time jumps. Call it on each tick of the node. */
  public void protectLeases() {
    KeyspaceStateMachine machine = applier.machine();
    if (machine != null && machine.hasExpiring() && machine.isServing()) {
      jumps.tick(leading);
    }
  }

  private @Nullable KeyspaceStateMachine leaderState() {
    return leading ? applier.machine() : null;
  }

  /** Returns this replica's commit index, which a read on the leader must observe. */
  public long committedIndex() {
    return applier.commitIndex();
  }

  /** Returns the index of the last applied entry. */
  public long appliedIndex() {
    return applier.applied();
  }

  /** Returns the index of the last entry that the engine has durably applied. */
  public long durableIndex() {
    return applier.durable();
  }

  /** Returns the failure for a read of locked keys, and proposes any deferred lock releases. */
  public KvException lockConflict() {
    proposals.flush();
    return ReplicaErrors.lockConflict();
  }

  private void applyNow() {
    applier.applyNow();
  }

  private void fail(Throwable error) {
    if (failed.compareAndSet(false, true)) {
      end(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, "the replica stopped after a failure: " + error.getMessage()));
      listener.failed(error);
    }
  }

  /**
   * Stops the replica. Reads and queued commands fail as NOT_APPLIED, and proposed commands as
   * IN_DOUBT. The loop must still be running. Idempotent.
   */
  @Override
  public void close() {
    end(KvException.notApplied(ErrorCode.CLOSED, "the replica is closed"));
  }

  private void end(KvException why) {
    leading = false;
    proposals.stop(why);
    lockWaiters.tick();
    batcher.stop(why);
    applier.stop();
    waiters.stop(why);
    memory.remove(this);
  }

  @Nullable KeyspaceStateMachine state() {
    return applier.machine();
  }
}
