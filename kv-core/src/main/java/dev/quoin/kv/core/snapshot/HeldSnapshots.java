package dev.quoin.kv.core.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.internal.concurrent.Turns;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that clients have open on one store or replica. They are limited in number, age and
 * the size of their ranges, and exist only until the process ends. The engine limits the old
 * indexes that they keep. Thread-safe.
 *
 * <p>A client that has {@linkplain #renew renewed} a snapshot once must keep doing so, or the
 * snapshot ends as abandoned.
 */
public final class HeldSnapshots implements AutoCloseable {
  /** A quarter of LMDB's readers. */
  private static final int MAX_OPEN = 128;

  /** Bound while the function of an embedded read runs. */
  private static final ScopedValue<Boolean> IN_READ = ScopedValue.newInstance();

  /** The last places are kept for users who hold few snapshots, so that no user takes them all. */
  private static final int RESERVED = 16;

  private static final int FEW = 4;

  private static final Duration CHECK_PERIOD = Duration.ofMillis(250);

  /** 15 seconds, counted in checks so that a pause of this process abandons nothing. */
  private static final int MAX_SILENT_CHECKS = 60;

  private static final Duration RETRY_PERIOD = Duration.ofSeconds(5);

  private static final System.Logger LOG = System.getLogger(HeldSnapshots.class.getName());

  /**
   * The heap that snapshots may keep for their ranges.
   *
   * @param snapshots the number of open snapshots
   */
  public record Budget(HeapShare heap, AtomicLong usedBytes, AtomicInteger snapshots) {
    /** The budget that the embedded stores of this process share. */
    public static final Budget EMBEDDED = of(HeapShare.WHOLE);

    /** Returns a budget for all replicas of a node. */
    public static Budget of(HeapShare heap) {
      return new Budget(heap, new AtomicLong(), new AtomicInteger());
    }
  }

  private record Held(HeldSnapshot snapshot, long endNanos) {}

  private final Clock clock;
  private final Budget budget;
  private final Predicate<StorageEngine> mustGiveWay;
  private final BackgroundTask checks;

  /** Oldest first. */
  @GuardedBy("this")
  private final Map<SnapshotQuery.Id, Held> open = new LinkedHashMap<>();

  /** For each snapshot that was ever renewed, the checks since its client was last heard. */
  @GuardedBy("this")
  private final Map<SnapshotQuery.Id, Integer> silentChecks = new HashMap<>();

  @GuardedBy("this")
  private boolean isClosed;

  /** The callers of {@link #openInTurn} that have found no room. The first waits on this object. */
  private final Turns<HeldSnapshots> waiters = new Turns<>(1);

  @GuardedBy("this")
  private long retryUntilNanos;

  /** Changes whenever snapshots end. Written under this lock. */
  private volatile long ends;

  /** {@code mustGiveWay} is polled, and ends the snapshots of an engine for which it is true. */
  public HeldSnapshots(Platform platform, Budget budget, Predicate<StorageEngine> mustGiveWay) {
    this.clock = platform.clock();
    this.retryUntilNanos = clock.nanos();
    this.budget = budget;
    this.mustGiveWay = mustGiveWay;
    this.checks =
        new BackgroundTask(
            platform.scheduler(),
            CHECK_PERIOD,
            this::check,
            failure ->
                LOG.log(System.Logger.Level.WARNING, "cannot end snapshots; will retry", failure));
  }

  /**
   * Checks that there is room for another snapshot, and has the engine do the work that makes the
   * next one quick, such as merging an index. Blocks.
   */
  public void prepare(StorageEngine engine) {
    checkRoom(0);
    engine.snapshot().close();
  }

  /**
   * Runs the function of an embedded read. A snapshot that it opens does not wait, because every
   * place may belong to a read that would wait too. Such snapshots have as many places again.
   */
  public static <T extends @Nullable Object> T inRead(Supplier<T> function) {
    return ScopedValue.where(IN_READ, true).call(function::get);
  }

  /**
   * Runs {@code opening}, and repeats it whenever it has found no room and a snapshot has ended.
   * Callers are served in order. A node must not call this, because a request that waits would
   * delay the one that frees a place.
   *
   * @throws KvException OVERLOADED after {@code nanos}; CANCELLED if the thread is interrupted
   */
  public <T> T openInTurn(long nanos, Supplier<T> opening) {
    if (IN_READ.isBound()) {
      return opening.get();
    }
    Clock realTime = Platform.system().clock();
    long began = realTime.nanos();
    T opened = waiters.isEmpty(this) ? tryOpen(opening) : null;
    if (opened != null) {
      return opened;
    }
    try (var turn = waiters.enter(this)) {
      boolean isInTime = turn.await(nanos - (realTime.nanos() - began));
      while (isInTime) {
        long endedBefore = ends;
        opened = tryOpen(opening);
        if (opened != null) {
          return opened;
        }
        isInTime = awaitEnd(endedBefore, nanos - (realTime.nanos() - began));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(
          ErrorCode.CANCELLED, "interrupted while waiting for another snapshot to end", e);
    }
    throw noRoom();
  }

  private static <T> @Nullable T tryOpen(Supplier<T> opening) {
    try {
      return opening.get();
    } catch (KvException e) {
      if (e.code() != ErrorCode.OVERLOADED) {
        throw e;
      }
      return null;
    }
  }

  /** Returns false if no time is left. The wait is limited, since other stores free memory too. */
  private synchronized boolean awaitEnd(long endedBefore, long nanos) throws InterruptedException {
    if (ends == endedBefore) {
      TimeUnit.NANOSECONDS.timedWait(this, Math.min(nanos, CHECK_PERIOD.toNanos()));
    }
    return nanos > 0;
  }

  /** Keeps a snapshot unless its id is in use. Closes it otherwise, or if there is no room. */
  public void add(SnapshotQuery.Id id, HeldSnapshot snapshot, long lifetimeMillis) {
    boolean isKept = false;
    try {
      long endNanos = clock.nanos() + Duration.ofMillis(lifetimeMillis).toNanos();
      isKept = add(id, new Held(snapshot, endNanos));
      checks.request();
    } finally {
      if (!isKept) {
        snapshot.close();
      }
    }
  }

  private synchronized boolean add(SnapshotQuery.Id id, Held held) {
    if (isClosed || open.containsKey(id)) {
      return false;
    }
    checkRoom(held.snapshot.rangeBytes());
    checkShare(id.owner());
    open.put(id, held);
    budget.snapshots.incrementAndGet();
    budget.usedBytes.addAndGet(held.snapshot.rangeBytes());
    return true;
  }

  @GuardedBy("this")
  private void checkShare(String user) {
    if (user.isEmpty() || open.size() < MAX_OPEN - RESERVED) {
      return;
    }
    long own = open.keySet().stream().filter(id -> id.owner().equals(user)).count();
    if (own >= FEW) {
      throw KvException.notApplied(
          ErrorCode.OVERLOADED,
          "user %s has %s snapshots open, and the rest are kept for other users; close the views that are no longer needed, or retry when one has ended"
              .formatted(user, own));
    }
  }

  private synchronized void checkRoom(long rangeBytes) {
    long used = budget.usedBytes.get();
    if (open.size() >= (IN_READ.isBound() ? 2 * MAX_OPEN : MAX_OPEN)
        || (used > 0 && used + rangeBytes > Share.SNAPSHOT_RANGES.of(budget.heap))) {
      throw noRoom();
    }
  }

  private KvException noRoom() {
    return KvException.notApplied(
        ErrorCode.OVERLOADED,
        "%s snapshots are open, which is as many as the store allows or has memory for; close the views that are no longer needed, or retry when one has ended"
            .formatted(size()));
  }

  /** Executes a read. Blocks. Throws HISTORY_GONE if its snapshot has ended. */
  public Response read(SnapshotQuery.Read query, Runnable checkDeadline) {
    try {
      return find(query.id()).read(query.read(), query.now(), checkDeadline);
    } catch (KvException e) {
      throw e.code() == ErrorCode.CLOSED ? gone() : e;
    }
  }

  /** Returns all tables of a snapshot, for a backup. Throws HISTORY_GONE if it has ended. */
  public StorageReader stateOf(SnapshotQuery.Id id) {
    return find(id).state();
  }

  /** Returns the hybrid time of a snapshot. Throws HISTORY_GONE if it has ended. */
  public long timeOf(SnapshotQuery.Id id) {
    return find(id).time();
  }

  private synchronized HeldSnapshot find(SnapshotQuery.Id id) {
    Held held = open.get(id);
    if (held == null || hasExpired(held)) {
      throw gone();
    }
    silentChecks.replace(id, 0);
    return held.snapshot;
  }

  /** Records that a snapshot's client is alive. Does nothing if the snapshot has ended. */
  public synchronized void renew(SnapshotQuery.Id id) {
    if (open.containsKey(id)) {
      silentChecks.put(id, 0);
    }
  }

  /** Returns the query that renews a replica's part of a snapshot. It has the form of a read. */
  public static SnapshotQuery renewal(SnapshotQuery.Id id) {
    return new SnapshotQuery.Read(id, 0, new SnapshotQuery.Close(id));
  }

  public static boolean isRenewal(SnapshotQuery query) {
    return query instanceof SnapshotQuery.Read read && read.read() instanceof SnapshotQuery.Close;
  }

  /** Returns the number of open snapshots. */
  public synchronized int size() {
    return open.size();
  }

  private synchronized boolean isAbandoned(SnapshotQuery.Id id) {
    return silentChecks.getOrDefault(id, 0) >= MAX_SILENT_CHECKS;
  }

  /** Returns the failure of a read whose snapshot has ended. */
  public static KvException gone() {
    return KvException.notApplied(
        ErrorCode.HISTORY_GONE,
        "the snapshot has ended, because its lifetime is over, its client was silent for 15 s, space ran short,"
            + " or a node restarted or gave up its replica; read again, with a longer lifetime if necessary");
  }

  private boolean hasExpired(Held held) {
    return clock.nanos() - held.endNanos >= 0;
  }

  private void check() {
    endIf((id, held) ->
        hasExpired(held) || isAbandoned(id) || mustGiveWay.test(held.snapshot.engine()));
    synchronized (this) {
      silentChecks.replaceAll((id, checks) -> checks + 1);
      if (!open.isEmpty()) {
        checks.request();
      }
    }
  }

  /** Ends a snapshot, and returns whether it was open. */
  public boolean end(SnapshotQuery.Id which) {
    Held held = remove(which);
    if (held != null) {
      held.snapshot.close();
    }
    return held != null;
  }

  private synchronized @Nullable Held remove(SnapshotQuery.Id id) {
    Held held = open.remove(id);
    if (held != null) {
      silentChecks.remove(id);
      budget.snapshots.decrementAndGet();
      budget.usedBytes.addAndGet(-held.snapshot.rangeBytes());
      ends++;
      notifyAll();
    }
    return held;
  }

  /**
   * Ends all snapshots because a write has found no space. Returns whether the write is worth
   * repeating, because this or a concurrent writer has ended any.
   */
  public synchronized boolean giveWay() {
    if (endIf((id, held) -> true)) {
      retryUntilNanos = clock.nanos() + RETRY_PERIOD.toNanos();
    }
    return clock.nanos() - retryUntilNanos < 0;
  }

  private boolean endIf(BiPredicate<SnapshotQuery.Id, Held> which) {
    List<HeldSnapshot> ended = new ArrayList<>();
    synchronized (this) {
      for (var each : new LinkedHashMap<>(open).entrySet()) {
        if (which.test(each.getKey(), each.getValue())) {
          ended.add(each.getValue().snapshot);
          var _ = remove(each.getKey());
        }
      }
    }
    ended.forEach(HeldSnapshot::close);
    return !ended.isEmpty();
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    checks.close();
    endIf((id, held) -> true);
  }
}
