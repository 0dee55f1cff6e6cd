package dev.quoin.kv.core;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.core.history.PreviousValues;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.meta.RevisionSource;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the writes of an embedded store to its change history, for watches. Concurrent writes
 * get their position before their changes become readable, and are published in that order, so a
 * write that depends on a read follows the write that it read. A write that awaits a sync is
 * published after it. Until the first watch, the only cost to writers is a volatile read.
 * Thread-safe.
 *
 * <p>If a change cannot be published, for example for lack of memory, the history restarts after
 * it. Watches then fail with HISTORY_GONE instead of missing the change.
 */
final class WriteFeed {
  private static final Duration PUBLISH_POLL = Duration.ofMillis(1);

  private static final long MAX_UNPUBLISHED_BYTES = Share.UNSYNCED_CHANGES.ofHeap();

  /** The group number in watch tokens. Random, because positions are invalid after a reopen. */
  private final long group;

  private final ChangeHistory history;
  private final StripedLocks locks;
  private final RevisionSource revisions;
  private final PendingSyncs syncs;
  private final Scheduler scheduler;
  private final ReentrantLock enableLock = new ReentrantLock();
  private volatile boolean isEnabled;

  @GuardedBy("enableLock")
  private boolean seesAllWrites;

  private final BackgroundTask restarts;

  /** The writes in flight form a list, which changes without allocating. */
  @GuardedBy("this")
  private @Nullable Write oldest;

  @GuardedBy("this")
  private @Nullable Write newest;

  @GuardedBy("this")
  private long last;

  /** The size of the writes that have ended, but are still in the list. Written under this lock. */
  private volatile long unpublishedBytes;

  /** Why a change is missing from the history, until it has restarted. Written under this lock. */
  private volatile @Nullable Throwable gap;

  WriteFeed(Platform platform, StripedLocks locks, RevisionSource revisions, PendingSyncs syncs) {
    this.syncs = syncs;
    this.group = platform.random().nextLong() >>> 2;
    this.history = new ChangeHistory(HistoryBudget.embedded(), platform, StoredChange.endOf(0));
    this.locks = locks;
    this.revisions = revisions;
    this.scheduler = platform.scheduler();
    this.restarts =
        new BackgroundTask(platform.scheduler(), Duration.ZERO, this::restart, WriteFeed::logGap);
  }

  long group() {
    return group;
  }

  boolean isEnabled() {
    return isEnabled;
  }

  /** Returns whether further writes should wait until those in memory have been synced. */
  boolean isFull() {
    return unpublishedBytes >= MAX_UNPUBLISHED_BYTES;
  }

  boolean keepsPrevious(int keyspace) {
    return history.keepsPrevious(keyspace);
  }

  /** Starts recording a write whose keys are locked. Returns null if the feed is off. */
  @Nullable Write begin() {
    if (!isEnabled) {
      return null;
    }
    synchronized (this) {
      Write write = new Write(last + 1, revisions.timestamp());
      last++;
      if (newest == null) {
        oldest = write;
      } else {
        newest.next = write;
      }
      newest = write;
      return write;
    }
  }

  /** Reads the history. The first call turns the feed on and waits for writes in flight. */
  CompletableFuture<Response.Changes.Part> read(Query.ReadChanges query, Deadline deadline) {
    enableLock.lock();
    try {
      if (!seesAllWrites) {
        isEnabled = true;
        // Wait for the writes that began while the feed was off.
        locks.lock(locks.all(), deadline);
        locks.unlock(locks.all());
        seesAllWrites = true;
      }
    } finally {
      enableLock.unlock();
    }
    if (gap != null) {
      // Not on this thread, which may hold the history's lock.
      restarts.request();
    }
    if (query.from() != Query.ReadChanges.NOW) {
      return history.read(query);
    } else if (query.previous()) {
      // The writes in flight may lack previous values, so the watch begins after them.
      history.keepPrevious(query.keyspace());
      return readAfter(lastBegun(), query, deadline);
    }
    return readAfter(lastEnded(), query, deadline);
  }

  private synchronized long lastBegun() {
    return newest == null ? 0 : newest.number;
  }

  /**
   * Returns the number of the last write that may have returned but waits for an earlier one, or 0.
   */
  private synchronized long lastEnded() {
    long number = 0;
    for (Write write = oldest; write != null; write = write.next) {
      number = write.isReady() ? write.number : number;
    }
    return number;
  }

  /**
   * Reads the history once a write is in it, or at the deadline. A new watch would otherwise report
   * a write that had returned before the watch began.
   */
  private CompletableFuture<Response.Changes.Part> readAfter(
      long write, Query.ReadChanges query, Deadline deadline) {
    if (isPublished(write) || deadline.remainingNanos() <= 0) {
      return history.read(query);
    }
    CompletableFuture<Boolean> pause = new CompletableFuture<>();
    var _ = scheduler.schedule(() -> pause.complete(true), PUBLISH_POLL);
    return pause.thenCompose(over -> readAfter(write, query, deadline));
  }

  private synchronized boolean isPublished(long write) {
    return oldest == null || oldest.number > write;
  }

  /** Turns the feed on and returns the last position. The caller must hold all key locks. */
  long enable() {
    isEnabled = true;
    synchronized (this) {
      // The thread that has synced the last writes may not have published them yet.
      publish();
      return StoredChange.endOf(last);
    }
  }

  /** Returns the history, which has every published change from its beginning on. */
  ChangeHistory history() {
    restart();
    return history;
  }

  private synchronized void end(Write write, long ticket) {
    write.ticket = ticket;
    write.hasEnded = true;
    unpublishedBytes = unpublishedBytes + write.bytes;
    publish();
  }

  /** Publishes the writes that have waited for a sync. */
  void publishSynced() {
    if (isEnabled) {
      publish();
    }
  }

  /** Publishes the writes that are ready, and that no other write precedes. */
  private synchronized void publish() {
    for (Write first = oldest; first != null && first.isReady(); first = oldest) {
      oldest = first.next;
      unpublishedBytes = unpublishedBytes - first.bytes;
      newest = oldest == null ? null : newest;
      // A write with more changes than positions takes further numbers, and later writes move up.
      int extra = Math.max(0, first.changes.size() - 1) / StoredChange.MAX_PER_WRITE;
      last += extra;
      for (Write later = oldest; extra > 0 && later != null; later = later.next) {
        later.moved += extra;
      }
      if (first.failure != null) {
        gap = first.failure;
      }
      try {
        if (gap == null) {
          history.add(first.positioned(), StoredChange.endOf(first.number + first.moved + extra));
        }
      } catch (RuntimeException | Error e) {
        gap = e;
      }
    }
    if (gap != null) {
      restarts.request();
    }
  }

  /** Restarts the history after the last write that has left the list, if there is a gap. */
  private synchronized void restart() {
    Throwable cause = gap;
    if (cause != null) {
      history.restart(StoredChange.endOf(oldest == null ? last : oldest.number + oldest.moved - 1));
      gap = null;
      logGap(cause);
    }
  }

  private static void logGap(Throwable cause) {
    System.getLogger(WriteFeed.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "failed to publish a change; open watches will fail with HISTORY_GONE",
            cause);
  }

  void close() {
    restarts.close();
    history.close();
  }

  /** The changes of one engine write. */
  final class Write {
    private final long number;

    /** The time of all changes in this write, so that a point-in-time restore cannot split them. */
    private final long timestamp;

    private final List<StoredChange> changes = new ArrayList<>(1);
    private final List<KeyspaceTable> keyspaces = new ArrayList<>(1);
    private final PreviousValues previousValues = new PreviousValues();
    private List<StoredChange> toPublish = changes;
    private @Nullable Throwable failure;
    private @Nullable Write next;
    private boolean hasEnded;
    private long ticket;
    private long bytes;

    /** How many numbers earlier writes have taken since this one began. Guarded by the feed. */
    private long moved;

    /** The first {@link #indexed} changes by keyspace and key. Plain puts do not need it. */
    private @Nullable Map<List<Object>, StoredChange> lastChanges;

    private int indexed;

    Write(long number, long timestamp) {
      this.number = number;
      this.timestamp = timestamp;
    }

    private boolean isReady() {
      return hasEnded && syncs.isSynced(ticket);
    }

    /** Records a put. Must be called before the engine write. */
    void put(KeyspaceTable keyspace, Bytes key, Bytes value, ValueHeader header) {
      add(keyspace, change(keyspace, key, value, header), header.timestamp());
    }

    /** Records a deletion at a hybrid time. Must be called before the engine write. */
    void remove(KeyspaceTable keyspace, Bytes key, long now) {
      add(keyspace, change(keyspace, key, null, removal()), now);
    }

    /** Like {@link #remove}, for an entry that has expired. */
    void expire(KeyspaceTable keyspace, Bytes key) {
      add(
          keyspace,
          change(keyspace, key, null, removal()).expired(),
          KeyspaceReader.NOTHING_EXPIRES);
    }

    /** Returns whether this write's last change of a key is a put, or empty if it has none. */
    Optional<Boolean> leavesEntry(KeyspaceTable keyspace, Bytes key) {
      return Optional.ofNullable(lastChange(keyspace, key)).map(it -> it.changed().value() != null);
    }

    private @Nullable StoredChange lastChange(KeyspaceTable keyspace, Bytes key) {
      if (changes.isEmpty()) {
        return null;
      }
      Map<List<Object>, StoredChange> known = lastChanges == null ? new HashMap<>() : lastChanges;
      lastChanges = known;
      for (; indexed < changes.size(); indexed++) {
        StoredChange change = changes.get(indexed);
        known.put(List.of(keyspaces.get(indexed), change.changed().key()), change);
      }
      return known.get(List.of(keyspace, key));
    }

    private List<StoredChange> positioned() {
      return moved == 0
          ? toPublish
          : toPublish.stream().map(change -> change.later(moved)).toList();
    }

    private ValueHeader removal() {
      return new ValueHeader(revisions.nextUnstored(), 0, timestamp, ValueHeader.NEVER);
    }

    private StoredChange change(
        KeyspaceTable keyspace, Bytes key, @Nullable Bytes value, ValueHeader header) {
      ValueHeader timed =
          new ValueHeader(header.index(), header.ordinal(), timestamp, header.expiresAtMillis());
      return StoredChange.of(number, changes.size(), keyspace.route().number(), key, value, timed);
    }

    private void add(KeyspaceTable keyspace, StoredChange change, long asOf) {
      StoredChange whole =
          keepsPrevious(change.keyspace()) ? withPrevious(keyspace, change, asOf) : change;
      keyspaces.add(keyspace);
      changes.add(whole);
      bytes += whole.bytes();
    }

    private StoredChange withPrevious(KeyspaceTable keyspace, StoredChange change, long asOf) {
      Bytes key = change.changed().key();
      StoredChange earlier = lastChange(keyspace, key);
      if (earlier != null) {
        // The engine does not have this write's changes yet.
        long expiry = earlier.expiresAtMillis();
        boolean hasExpired = expiry > 0 && expiry <= HybridLogicalClock.millis(asOf);
        return change.replacing(hasExpired ? null : earlier.changed().value());
      }
      try {
        Entry entry = keyspace.reader().get(key, asOf);
        return previousValues.addTo(change, entry == null ? null : entry.value());
      } catch (KvException e) {
        // Neither a damaged entry nor a failed engine read should fail the write.
        return change;
      }
    }

    /**
     * Returns whether a change is in the engine although its write failed. Throws if the entry is
     * unreadable, because a guess could report a deletion that never happened.
     */
    private boolean wasApplied(int index) {
      Response.Changed changed = changes.get(index).changed();
      try {
        Entry entry =
            keyspaces.get(index).reader().get(changed.key(), KeyspaceReader.NOTHING_EXPIRES);
        return entry == null ? changed.value() == null : entry.version().equals(changed.version());
      } catch (KvException e) {
        if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.CLOSED) {
          return false; // the keyspace or the store is gone, which ends its watches
        }
        throw e;
      }
    }

    /** Like {@link #end}, for a write that has not reached the engine. */
    void cancel() {
      changes.clear();
      WriteFeed.this.end(this, PendingSyncs.NONE);
    }

    /**
     * Publishes the changes once the ticket is synced, and all earlier writes are published. Call
     * before unlocking the keys. Never throws.
     *
     * @param hasSucceeded if false, only the changes that are found in the engine are published
     */
    void end(boolean hasSucceeded, long ticket) {
      if (!hasSucceeded) {
        try {
          toPublish =
              IntStream.range(0, changes.size())
                  .filter(this::wasApplied)
                  .mapToObj(changes::get)
                  .toList();
        } catch (RuntimeException | Error e) {
          failure = e;
        }
      }
      WriteFeed.this.end(this, toPublish.isEmpty() || failure != null ? PendingSyncs.NONE : ticket);
    }
  }
}
