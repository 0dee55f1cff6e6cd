package dev.quoin.kv.spi.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Election;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Lock;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Semaphore;
import dev.quoin.kv.Watch;
import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transaction.TransactionalStore;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lease and everything that it renews. It is valid for as long as the first essential thing would
 * last without renewal, counted on this process's monotonic clock from before the last renewal was
 * sent. A process that was paused therefore sees that the lease is over without asking the store.
 */
final class RunningLease implements Lease {
  /** Renewals per lease time, so that one may fail and the next be slow. */
  private static final int RENEWALS = 3;

  /** A failed renewal is retried after this fraction of the lease time. */
  private static final int RETRIES = 20;

  /** Renewals in flight at once. More could fill the client's bulkhead. */
  private static final int LANES = 16;

  /** Failures that no later renewal would overcome. */
  private static final Set<ErrorCode> PERMANENT =
      EnumSet.of(ErrorCode.FORBIDDEN, ErrorCode.NOT_FOUND, ErrorCode.UNSUPPORTED);

  private static final System.Logger LOG = System.getLogger(RunningLease.class.getName());

  private final Kv kv;
  private final @Nullable StoreLeases store;
  private final Platform platform;
  private final Consumer<Duration> pause;
  private final Duration time;
  private final Map<Object, Renewable> byPlace = new ConcurrentHashMap<>();
  private final Map<Claim, Watch> waiters = new ConcurrentHashMap<>();

  /** Why it has ended; null while it has not. */
  private final AtomicReference<@Nullable KvException> end = new AtomicReference<>();

  private final CompletableFuture<Boolean> lost = new CompletableFuture<>();
  private volatile Scheduler.Cancellable next = () -> {};
  private volatile @Nullable Throwable setback;

  RunningLease(
      Kv kv,
      @Nullable TransactionalStore store,
      Platform platform,
      Consumer<Duration> pause,
      Duration time) {
    this.kv = kv;
    this.platform = platform;
    this.pause = pause;
    this.time = time;
    this.store = store == null ? null : new StoreLeases(this, store);
  }

  Kv kv() {
    return kv;
  }

  /** Returns null if the store is known not to keep leases. */
  @Nullable StoreLeases store() {
    return store;
  }

  Platform platform() {
    return platform;
  }

  long nanos() {
    return platform.clock().nanos();
  }

  Waiting waiting(Duration timeout) {
    return new Waiting(platform, pause, timeout);
  }

  Duration renewalTimeout() {
    return time.dividedBy(RENEWALS);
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
    for (Renewable each : byPlace.values()) {
      long its = each.leftNanos(now);
      if (its < left && each.isEssential()) {
        left = its;
      }
    }
    return Math.max(0, left);
  }

  /** Returns whether it was closed or lost. */
  boolean hasEnded() {
    return end.get() != null;
  }

  /** Throws CLOSED if it is over. */
  void checkValid() {
    if (leftNanos() == 0) {
      lose("it was not renewed for " + time, setback);
    }
    KvException why = end.get();
    if (why != null) {
      throw new KvException(why.code(), why.outcome(), String.valueOf(why.getMessage()), why);
    }
  }

  /** Renews everything, and schedules the next renewal. */
  void renew() {
    if (hasEnded()) {
      return;
    }
    long left = leftNanos();
    if (left == 0) {
      lose("it was not renewed for " + time, setback);
      return;
    }
    Duration timeout = Duration.ofNanos(Math.min(left, renewalTimeout().toNanos()));
    if (store != null) {
      store.releaseOrphans(timeout);
    }
    new Round(timeout).start();
  }

  /** One renewal of everything. */
  private final class Round {
    private final Queue<Map.Entry<Object, Renewable>> todo =
        new ConcurrentLinkedQueue<>(byPlace.entrySet());
    private final AtomicInteger lanes = new AtomicInteger(LANES);
    private final long beganNanos = nanos();
    private final Duration timeout;
    private volatile boolean hasFailed;

    Round(Duration timeout) {
      this.timeout = timeout;
    }

    void start() {
      for (int i = 0; i < LANES; i++) {
        work();
      }
    }

    private void work() {
      for (var each = todo.poll(); each != null && !hasEnded(); each = todo.poll()) {
        CompletableFuture<?> done = renew(each.getKey(), each.getValue());
        if (!done.isDone()) {
          var unused = done.thenRun(this::work);
          return;
        }
      }
      if (lanes.decrementAndGet() == 0 && !hasEnded()) {
        long wait =
            hasFailed
                ? time.toNanos() / RETRIES
                : renewalTimeout().toNanos() - (nanos() - beganNanos);
        next =
            platform
                .scheduler()
                .schedule(
                    RunningLease.this::renew,
                    Duration.ofNanos(Math.max(1, Math.min(wait, leftNanos()))));
      }
    }

    private CompletableFuture<?> renew(Object place, Renewable each) {
      long sent = nanos();
      return CompletableFuture.completedFuture(timeout)
          .thenCompose(each::renew)
          .handle(
              (found, failure) -> {
                if (found == Renewable.Found.RENEWED) {
                  renewed(each, sent);
                } else if (found == Renewable.Found.GONE) {
                  byPlace.remove(place, each);
                } else if (found == Renewable.Found.LOST) {
                  if (each.equals(byPlace.get(place))) {
                    lose(each.loss(), null);
                  }
                } else if (failure != null
                    && Futures.unwrap(failure) instanceof KvException why
                    && PERMANENT.contains(why.code())
                    && !each.isHeld()) {
                  LOG.log(
                      System.Logger.Level.WARNING,
                      "entries of a lease cannot be renewed and will expire; the lease goes on"
                          + " without them",
                      why);
                  byPlace.remove(place, each);
                } else {
                  setback = failure;
                  hasFailed = true;
                }
                return found;
              });
    }
  }

  /** Returns whether a failed write certainly had no effect. */
  static boolean isCertain(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why
        && why.outcome() == Outcome.NOT_APPLIED;
  }

  /** Records a renewal, unless its answer came so late that callers were told the lease is over. */
  void renewed(Renewable each, long sentNanos) {
    if (!each.isEssential() || each.leftNanos(nanos()) > 0) {
      each.written(sentNanos);
    }
  }

  private void lose(String reason, @Nullable Throwable cause) {
    if (end(
        new KvException(
            ErrorCode.CLOSED, Outcome.NOT_APPLIED, "the lease is lost: " + reason, cause))) {
      lost.complete(true);
    }
  }

  private boolean end(KvException why) {
    boolean isFirst = end.compareAndSet(null, why);
    next.cancel();
    waiters.keySet().forEach(this::wake);
    return isFirst;
  }

  @Override
  public void onLost(Runnable listener) {
    ListenerGuard guard = new ListenerGuard(listener);
    var unused = lost.thenRunAsync(() -> guard.tell(listener), platform.scheduler()::execute);
  }

  /** Registers the watch that a waiter blocks on, so that {@link #wake} can close it. */
  void waitsOn(Claim claim, Watch watch) {
    waiters.put(claim, watch);
  }

  void wake(Claim claim) {
    Watch watch = waiters.remove(claim);
    if (watch != null) {
      watch.close();
    }
  }

  /** Returns the record of this lease in one shard, and starts renewing it if it is new. */
  ShardLease shard(ShardLease.Place place, Supplier<ShardLease> maker) {
    return (ShardLease) byPlace.computeIfAbsent(place, same -> maker.get());
  }

  /** Starts renewing an entry that was written. */
  void add(LeasedEntry entry) {
    byPlace.put(entry.place(), entry);
    if (hasEnded()) {
      release(entry.place(), entry);
    }
    checkValid();
  }

  /** Cleans up after a write that has raced with the end of the lease, and then throws CLOSED. */
  void removeIfEnded(ShardLease shard) {
    if (hasEnded()) {
      uninterrupted(shard::remove);
    }
    checkValid();
  }

  boolean has(LeasedEntry entry) {
    return entry.equals(byPlace.get(entry.place()));
  }

  /** Removes something from the store, unless that was done. */
  void release(Object place, Renewable each) {
    if (byPlace.remove(place, each)) {
      uninterrupted(each::remove);
    }
  }

  /** Runs a clean-up even if the thread is interrupted, and keeps the interrupt. */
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
    if (store != null) {
      try {
        store.put(target, key, value);
        return;
      } catch (KvException e) {
        if (e.code() != ErrorCode.UNSUPPORTED) {
          throw e;
        }
      }
    }
    add(LeasedEntry.put(this, target, key, value));
  }

  @Override
  public Lock lock(String name) {
    return new TicketLock(name, new TicketQueue(this, "lock", name, 1));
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
    try (Closers all = new Closers()) {
      byPlace.forEach((place, each) -> all.add(() -> release(place, each)));
    }
  }
}
