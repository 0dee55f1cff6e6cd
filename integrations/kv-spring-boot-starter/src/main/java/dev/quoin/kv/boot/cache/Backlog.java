package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes to one cache that the store does not have yet: those made on an event loop, and those
 * that failed. This process reads them in place of the store's entries. Thread-safe.
 *
 * <p>Only the latest change of each key is kept. One background task applies the changes in rounds,
 * so two changes of a key are never in flight together, and a clear precedes all later changes.
 *
 * <p>A cache may always forget an entry, which bounds the backlog. A put becomes a deletion if its
 * value does not fit, or has been delayed by a failure and may be stale. Too many keys become one
 * clear.
 */
final class Backlog {
  static final int MAX_KEYS = 50_000;
  private static final long MAX_VALUE_BYTES = 16 << 20;
  private static final int WRITES_PER_ROUND = 256;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

  /** The store's side of a backlog. */
  interface Target {
    /** Writes a value, or deletes the entry for null. */
    CompletableFuture<?> write(Bytes id, @Nullable Bytes value);

    /** Deletes all entries, and blocks until they are gone. */
    boolean clear();
  }

  /** A put, or a deletion if there is no value. Compared by identity. */
  static final class Change {
    final Bytes id;
    final @Nullable Bytes value;

    private Change(Bytes id, @Nullable Bytes value) {
      this.id = id;
      this.value = value;
    }

    private long bytes() {
      return value == null ? 0 : 1 + value.length();
    }
  }

  private final Platform platform = Platform.system();
  private final Target target;
  private final SuppressedFailures failures;

  /** Includes the changes in flight. */
  private final Map<Bytes, Change> changes = new LinkedHashMap<>();

  private long valueBytes;
  private long clearsRequested;
  private long clearsApplied;
  private long failedRounds;

  /** Whether the background task is running or scheduled. If not, there is nothing to apply. */
  private volatile boolean isActive;

  Backlog(Target target, SuppressedFailures failures) {
    this.target = target;
    this.failures = failures;
  }

  /** Returns the change that hides the store's entry, or null if there is none. */
  @Nullable Change find(Bytes id) {
    if (!isActive) {
      return null;
    }
    synchronized (this) {
      Change change = changes.get(id);
      return change == null && clearsApplied < clearsRequested ? new Change(id, null) : change;
    }
  }

  /** Adds a put, or a deletion for null. */
  synchronized void add(Bytes id, @Nullable Bytes value) {
    if (changes.size() >= MAX_KEYS && !changes.containsKey(id)) {
      addClear();
    }
    boolean fits = value != null && valueBytes + value.length() <= MAX_VALUE_BYTES;
    Change change = new Change(id, fits ? value : null);
    Change replaced = changes.put(id, change);
    valueBytes += change.bytes() - (replaced == null ? 0 : replaced.bytes());
    activate();
  }

  synchronized void addClear() {
    changes.clear();
    valueBytes = 0;
    clearsRequested++;
    activate();
  }

  /** Keeps an earlier change from undoing a write that the caller is about to make itself. */
  void supersede(Bytes id, @Nullable Bytes value) {
    if (find(id) != null) {
      add(id, value);
    }
  }

  /** Keeps earlier changes from undoing a clear that the caller is about to make itself. */
  synchronized void supersedeAll() {
    if (!isEmpty()) {
      addClear();
    }
  }

  synchronized boolean isEmpty() {
    return changes.isEmpty() && clearsApplied == clearsRequested;
  }

  synchronized long failedRounds() {
    return failedRounds;
  }

  /** Waits for a condition on this backlog. Returns false after the timeout or an interrupt. */
  synchronized boolean await(BooleanSupplier condition, Duration timeout) {
    long start = platform.clock().nanos();
    try {
      while (!condition.getAsBoolean()) {
        long left = TimeUnit.NANOSECONDS.convert(timeout) - (platform.clock().nanos() - start);
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void activate() {
    if (!isActive) {
      isActive = true;
      platform.scheduler().execute(this::drain);
    }
  }

  private void drain() {
    try {
      while (applyNext()) {
        synchronized (this) {
          notifyAll();
        }
      }
    } catch (RuntimeException | Error e) {
      recordFailure();
      if (!(e instanceof KvException known && known.code() == ErrorCode.CLOSED)) {
        platform.scheduler().schedule(this::drain, RETRY_PAUSE);
        failures.report("cannot update the store, and evicts the affected entries when it can", e);
      }
    }
  }

  /** Applies a clear or a round of writes. Returns false if there was nothing left to apply. */
  private boolean applyNext() {
    long clear;
    List<Change> round;
    synchronized (this) {
      if (isEmpty()) {
        isActive = false;
        return false;
      }
      clear = clearsApplied < clearsRequested ? clearsRequested : 0;
      round = changes.values().stream().limit(WRITES_PER_ROUND).toList();
    }
    if (clear > 0) {
      var _ = target.clear();
      synchronized (this) {
        clearsApplied = clear;
      }
    } else {
      Futures.join(
          CompletableFuture.allOf(
              round.stream().map(this::apply).toArray(CompletableFuture<?>[]::new)));
    }
    return true;
  }

  private CompletableFuture<?> apply(Change change) {
    return target
        .write(change.id, change.value)
        .whenComplete((result, failure) -> finish(change, failure == null));
  }

  /** A change that failed moves to the end, so that a lost shard does not starve the others. */
  private synchronized void finish(Change change, boolean isApplied) {
    if (changes.remove(change.id, change)) {
      valueBytes -= change.bytes();
      if (!isApplied) {
        add(change.id, null);
      }
    }
  }

  private synchronized void recordFailure() {
    failedRounds++;
    notifyAll();
    if (valueBytes > 0) {
      changes.replaceAll((id, change) -> new Change(id, null));
      valueBytes = 0;
    }
  }
}
