package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Election;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Lock;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Semaphore;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.concurrent.Turns;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Lease}, which periodically renews a set of {@link ShardLease}s.
 *
 * <p>The lease is valid until its first essential record could expire. That time is measured on the
 * local monotonic clock from just before the last renewal was sent, so a process that was paused
 * can see that its lease has ended without contacting the store.
 */
public final class RunningLease implements Lease {
  /** The name of the keyspace that stores the tickets. */
  public static final String KEYSPACE = RequestType.LEASE_KEYSPACE;

  /** Renewals per lease time. Three allow one renewal to fail and the next to be slow. */
  private static final int RENEWALS_PER_LEASE = 3;

  /** A failed renewal is retried after the lease time divided by this number. */
  private static final int RETRY_DIVISOR = 20;

  /** Limits the renewals in flight, so that they do not fill the client's bulkhead. */
  private static final int MAX_CONCURRENT_RENEWALS = 16;

  private static final System.Logger LOG = System.getLogger(RunningLease.class.getName());

  private final Kv kv;
  private final StoreLeases store;
  private final Platform platform;
  private final Store waits;
  private final Duration time;
  private final Cleanups cleanups;
  private final Map<ShardLease.RecordId, ShardLease> records = new ConcurrentHashMap<>();

  /** In the order of arrival, so that a simulation wakes them in the same order in each run. */
  private final Map<OwnedTicket, Runnable> waiters =
      Collections.synchronizedMap(new LinkedHashMap<>());

  /** The description of the queue of each open hold, to explain a timeout. */
  private final Map<OwnedTicket, String> holds = new ConcurrentHashMap<>();

  /** The callers that are writing their tickets, or are about to. */
  private final Turns<TicketQueue.Id> joins = new Turns<>(TicketQueue.Id::maxJoining);

  /** Why the lease ended, or null while it is active. */
  private final AtomicReference<@Nullable KvException> end = new AtomicReference<>();

  private final CompletableFuture<Boolean> lost = new CompletableFuture<>();
  private volatile Scheduler.Cancellable next = () -> {};
  private volatile @Nullable Throwable lastFailure;

  /** Starts a round after an error has kept the previous one from scheduling it. */
  private final BackgroundTask restarts;

  /** The number of the latest round. Only that round schedules another. */
  private final AtomicInteger rounds = new AtomicInteger();

  private RunningLease(Kv kv, Store store, Platform platform, Duration time) {
    this.kv = kv;
    this.platform = platform;
    this.waits = store;
    this.time = time;
    this.restarts =
        new BackgroundTask(
            platform.scheduler(),
            time.dividedBy(RETRY_DIVISOR),
            this::restart,
            RunningLease::logFailure);
    this.cleanups = new Cleanups(this);
    this.store = new StoreLeases(this, store);
  }

  /** Creates a lease and starts renewing it. */
  public static Lease begin(Kv kv, Store store, Platform platform, Duration time) {
    RunningLease lease = new RunningLease(kv, store, platform, time);
    lease.renew();
    return lease;
  }

  Kv kv() {
    return kv;
  }

  StoreLeases store() {
    return store;
  }

  Platform platform() {
    return platform;
  }

  long nanos() {
    return platform.clock().nanos();
  }

  Turns<TicketQueue.Id> joins() {
    return joins;
  }

  Cleanups cleanups() {
    return cleanups;
  }

  WaitDeadline newDeadline(Duration timeout, Duration grace) {
    return new WaitDeadline(platform, waits, timeout, grace, holds::containsValue);
  }

  void holdOpened(OwnedTicket handle, String description) {
    holds.put(handle, description);
  }

  void holdClosed(OwnedTicket handle) {
    holds.remove(handle);
  }

  Duration renewalTimeout() {
    return time.dividedBy(RENEWALS_PER_LEASE);
  }

  @Override
  public Duration time() {
    return time;
  }

  @Override
  public boolean isValid() {
    return !remaining().isZero();
  }

  @Override
  public Duration remaining() {
    return end.get() == null ? Duration.ofNanos(leftNanos()) : Duration.ZERO;
  }

  private long leftNanos() {
    long now = nanos();
    long left = time.toNanos();
    for (ShardLease each : records.values()) {
      long eachLeft = each.leftNanos(now);
      if (eachLeft < left && each.isEssential()) {
        left = eachLeft;
      }
    }
    return Math.max(0, left);
  }

  /** Returns whether the lease was closed or lost. */
  boolean hasEnded() {
    return end.get() != null;
  }

  /** Throws {@code CLOSED} if the lease was closed, was lost or has just expired. */
  void checkValid() {
    if (leftNanos() == 0) {
      lose("it was not renewed within " + time, lastFailure);
    }
    KvException error = end.get();
    if (error != null) {
      throw new KvException(
          error.code(), error.outcome(), String.valueOf(error.getMessage()), error);
    }
  }

  /** Renews all records and schedules the next round. */
  void renew() {
    try {
      startRound();
    } catch (RuntimeException | Error e) {
      restartAfter(e);
    }
  }

  private void restartAfter(Throwable failure) {
    lastFailure = failure;
    restarts.request();
  }

  private void restart() {
    Throwable cause = lastFailure;
    next.cancel();
    renew();
    logFailure(cause);
  }

  private static void logFailure(@Nullable Throwable failure) {
    LOG.log(System.Logger.Level.WARNING, "failed to renew a lease; will retry", failure);
  }

  private void startRound() {
    if (hasEnded()) {
      return;
    }
    long left = leftNanos();
    if (left == 0) {
      lose("it was not renewed within " + time, lastFailure);
      return;
    }
    Duration timeout = Duration.ofNanos(Math.min(left, renewalTimeout().toNanos()));
    new Round(timeout).start();
  }

  /** One pass that renews every record of the lease. */
  private final class Round {
    private final Queue<ShardLease> todo = new ConcurrentLinkedQueue<>(records.values());
    private final AtomicInteger activeWorkers = new AtomicInteger(MAX_CONCURRENT_RENEWALS);
    private final int number = rounds.incrementAndGet();
    private final long beganNanos = nanos();
    private final Duration timeout;
    private volatile boolean hasFailed;
    private volatile Scheduler.Cancellable expiry = () -> {};

    Round(Duration timeout) {
      this.timeout = timeout;
    }

    void start() {
      for (int i = 0; i < MAX_CONCURRENT_RENEWALS; i++) {
        work();
      }
      loseWhenOverdue();
    }

    /**
     * Ends the lease when its time runs out during this round. A renewal can outlast its timeout,
     * as in a stalled engine, and {@code onLost} must not wait for it.
     */
    private void loseWhenOverdue() {
      if (activeWorkers.get() == 0 || hasEnded() || number != rounds.get()) {
        return;
      }
      long left = leftNanos();
      if (left == 0) {
        lose("it was not renewed within " + time, lastFailure);
      } else {
        expiry = platform.scheduler().schedule(this::loseWhenOverdue, Duration.ofNanos(left));
      }
    }

    private void resume() {
      try {
        work();
      } catch (RuntimeException | Error e) {
        restartAfter(e);
      }
    }

    private void work() {
      for (var each = todo.poll(); each != null && !hasEnded(); each = todo.poll()) {
        CompletableFuture<?> done = renew(each);
        if (!done.isDone()) {
          var _ = done.whenComplete((result, failure) -> resume());
          return;
        }
      }
      if (activeWorkers.decrementAndGet() > 0) {
        return;
      }
      expiry.cancel();
      if (!hasEnded() && number == rounds.get()) {
        long wait =
            hasFailed
                ? time.toNanos() / RETRY_DIVISOR
                : renewalTimeout().toNanos() - (nanos() - beganNanos);
        next =
            platform
                .scheduler()
                .schedule(
                    RunningLease.this::renew,
                    Duration.ofNanos(Math.max(1, Math.min(wait, leftNanos()))));
      }
    }

    private CompletableFuture<?> renew(ShardLease each) {
      long sent = nanos();
      return CompletableFuture.completedFuture(timeout)
          .thenCompose(each::renew)
          .handle((found, failure) -> {
            if (found == ShardLease.RenewalResult.RENEWED) {
              renewed(each, sent);
            } else if (found == ShardLease.RenewalResult.GONE) {
              records.remove(each.recordId(), each);
            } else if (found == ShardLease.RenewalResult.LOST) {
              if (each.equals(records.get(each.recordId()))) {
                lose(each.lossReason(), null);
              }
            } else if (failure != null
                && Futures.unwrap(failure) instanceof KvException error
                && isPermanent(error)
                && !each.isHeld()) {
              LOG.log(
                  System.Logger.Level.WARNING,
                  "cannot renew some entries of a lease, so they will expire; the lease itself"
                      + " remains valid",
                  error);
              records.remove(each.recordId(), each);
            } else {
              lastFailure = failure;
              hasFailed = true;
              if (failure != null && Futures.unwrap(failure) instanceof Error) {
                logFailure(failure);
              }
            }
            return found;
          });
    }
  }

  /** Returns whether a failed write is known to have had no effect. */
  static boolean isNotApplied(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException error
        && error.outcome() == Outcome.NOT_APPLIED;
  }

  /**
   * Records a renewal, unless an essential record had already run out. {@link #isValid} may have
   * returned false by then, and must not become true again.
   */
  void renewed(ShardLease each, long sentNanos) {
    if (!each.isEssential() || each.leftNanos(nanos()) > 0) {
      each.markRenewed(sentNanos);
    }
  }

  private void lose(String reason, @Nullable Throwable cause) {
    if (end(
        new KvException(
            ErrorCode.CLOSED, Outcome.NOT_APPLIED, "the lease was lost: " + reason, cause))) {
      lost.complete(true);
    }
  }

  private boolean end(KvException error) {
    boolean isFirst = end.compareAndSet(null, error);
    next.cancel();
    restarts.close();
    List.copyOf(waiters.keySet()).forEach(this::wake);
    return isFirst;
  }

  @Override
  public void onLost(Runnable listener) {
    ListenerGuard guard = new ListenerGuard(listener);
    BackgroundTask notification =
        new BackgroundTask(
            platform.scheduler(),
            Duration.ZERO,
            () -> guard.tell(listener),
            e ->
                LOG.log(
                    System.Logger.Level.WARNING, "failed to report a lost lease; will retry", e));
    var _ = lost.thenRun(notification::request);
  }

  /** Registers how {@link #wake} ends the wait of a ticket. */
  void waitsOn(OwnedTicket handle, Runnable waker) {
    waiters.put(handle, waker);
  }

  void wake(OwnedTicket handle) {
    Runnable waker = waiters.remove(handle);
    if (waker != null) {
      waker.run();
    }
  }

  /** Returns this lease's record in one shard, and starts renewing the record if it is new. */
  ShardLease shard(ShardLease.RecordId recordId, Supplier<ShardLease> factory) {
    return records.computeIfAbsent(recordId, id -> factory.get());
  }

  /** If the lease ended while a write was in flight, undoes the write and throws {@code CLOSED}. */
  void removeIfEnded(ShardLease shard) {
    if (hasEnded()) {
      undo(() -> shard.remove(nanos(), Cleanups.BRIEF_WAIT));
    }
    checkValid();
  }

  /** Runs a removal whose failure does not concern the caller, because {@link Cleanups} retries. */
  static void undo(Runnable removal) {
    try {
      removal.run();
    } catch (KvException e) {
      LOG.log(System.Logger.Level.DEBUG, "a lease's cleanup continues in the background", e);
    }
  }

  /** Runs a cleanup task with the interrupt status cleared, and then restores the status. */
  static void uninterrupted(Runnable cleanUp) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      cleanUp.run();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void put(String keyspace, Bytes key, Bytes value) {
    checkValid();
    Keyspace target = kv.keyspace(keyspace);
    store.put(target, key, value);
  }

  @Override
  public Lock lock(String name) {
    return new TicketLock(name, new TicketQueue(this, "lock", name, 1));
  }

  /** Like {@link Lock#tryLock}, but waits only briefly for the store. */
  public Optional<Hold> tryLockBriefly(String name) {
    return new TicketQueue(this, "lock", name, 1).tryAcquire(WaitDeadline.GRACE);
  }

  @Override
  public Semaphore semaphore(String name, int permits) {
    return new TicketSemaphore(name, permits, new TicketQueue(this, "semaphore", name, permits));
  }

  @Override
  public Election election(String name) {
    return new TicketElection(name, this, new TicketQueue(this, "election", name, 1));
  }

  @Override
  public void close() {
    end(KvException.notApplied(ErrorCode.CLOSED, "the lease is closed"));
    long began = nanos();
    try (Closers all = new Closers()) {
      records.values().forEach(each -> all.add(() -> release(each, began)));
    }
  }

  /** Stops renewing a record and deletes it from the store, if that has not been done yet. */
  private void release(ShardLease each, long beganNanos) {
    if (records.remove(each.recordId(), each)) {
      each.remove(beganNanos, each.timeout());
    }
  }

  private record TicketLock(String name, TicketQueue queue) implements Lock {
    @Override
    public Hold lock(Duration timeout) {
      return queue.acquire("", timeout);
    }

    @Override
    public Optional<Hold> tryLock() {
      return queue.tryAcquire(queue.keyspace().timeout());
    }
  }

  private record TicketSemaphore(String name, int permits, TicketQueue queue) implements Semaphore {
    @Override
    public Hold acquire(Duration timeout) {
      return queue.acquire("", timeout);
    }

    @Override
    public Optional<Hold> tryAcquire() {
      return queue.tryAcquire(queue.keyspace().timeout());
    }
  }

  /** Returns whether retrying a renewal is pointless. */
  private static boolean isPermanent(KvException failure) {
    return failure.code() == ErrorCode.FORBIDDEN
        || failure.code() == ErrorCode.NOT_FOUND
        || failure.isUnsupportedOperation();
  }
}
