package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the writes of an embedded store to its change history, for watches. Concurrent writes
 * get their position before their changes become readable, and are published in that order, so a
 * write that depends on a read follows the write that it read. Until the first watch, the only cost
 * to writers is a volatile read. Thread-safe.
 */
final class WriteFeed {
  /** The group number in watch tokens. Random, because positions are invalid after a reopen. */
  private final long group;

  private final ChangeHistory history;
  private final StripedLocks locks;
  private final RevisionSource revisions;
  private final LongSupplier now;
  private final ReentrantLock enableLock = new ReentrantLock();
  private volatile boolean isEnabled;
  private boolean seesAllWrites;

  // Guarded by inFlight.
  private final Deque<Write> inFlight = new ArrayDeque<>();
  private long last;

  /** {@code now} supplies the hybrid time that decides which entries have expired. */
  WriteFeed(Platform platform, StripedLocks locks, RevisionSource revisions, LongSupplier now) {
    this.group = platform.random().nextLong() >>> 2;
    this.history =
        new ChangeHistory(
            HistoryBudget.defaults(platform.clock()), platform, StoredChange.endOf(0));
    this.locks = locks;
    this.revisions = revisions;
    this.now = now;
  }

  long group() {
    return group;
  }

  /** Starts recording a write whose keys are locked. Returns null if the feed is off. */
  @Nullable Write begin() {
    if (!isEnabled) {
      return null;
    }
    synchronized (inFlight) {
      Write write = new Write(++last, revisions.timestamp());
      inFlight.add(write);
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
    return history.read(query);
  }

  /** Turns the feed on and returns the last position. The caller must hold all key locks. */
  long enable() {
    isEnabled = true;
    synchronized (inFlight) {
      return StoredChange.endOf(last);
    }
  }

  ChangeHistory history() {
    return history;
  }

  void close() {
    history.close();
  }

  /** The changes of one engine write. */
  final class Write {
    private final long number;

    /** The time of all changes in this write, so that a point-in-time restore cannot split them. */
    private final long timestamp;

    private final List<StoredChange> changes = new ArrayList<>(1);
    private final List<KeyspaceTable> keyspaces = new ArrayList<>(1);
    private List<StoredChange> toPublish = List.of();
    private boolean hasEnded;

    Write(long number, long timestamp) {
      this.number = number;
      this.timestamp = timestamp;
    }

    /** Records a put. Must be called before the engine write. */
    void put(KeyspaceTable keyspace, Bytes key, Bytes value, ValueHeader header) {
      add(keyspace, key, value, header, previous(keyspace, key, now.getAsLong()));
    }

    /** Records a deletion. Must be called before the engine write. */
    void remove(KeyspaceTable keyspace, Bytes key) {
      add(keyspace, key, null, removal(), previous(keyspace, key, now.getAsLong()));
    }

    /** Like {@link #remove}, for an entry that has expired. */
    void expire(KeyspaceTable keyspace, Bytes key) {
      Bytes before = previous(keyspace, key, KeyspaceReader.NOTHING_EXPIRES);
      add(keyspace, key, null, removal(), null);
      changes.add(changes.remove(changes.size() - 1).expired(before));
    }

    private ValueHeader removal() {
      return new ValueHeader(revisions.nextUnstored(), 0, timestamp, ValueHeader.NEVER);
    }

    private void add(
        KeyspaceTable keyspace,
        Bytes key,
        @Nullable Bytes value,
        ValueHeader header,
        @Nullable Bytes previous) {
      int number = keyspace.route().number();
      ValueHeader timed =
          new ValueHeader(header.index(), header.ordinal(), timestamp, header.expiresAtMillis());
      changes.add(
          StoredChange.of(this.number, changes.size(), number, key, value, timed, previous));
      keyspaces.add(keyspace);
    }

    private @Nullable Bytes previous(KeyspaceTable keyspace, Bytes key, long asOf) {
      Entry entry = history.keepsPrevious() ? read(keyspace, key, asOf) : null;
      return entry == null ? null : entry.value();
    }

    private static @Nullable Entry read(KeyspaceTable keyspace, Bytes key, long asOf) {
      try {
        return keyspace.reader().get(key, asOf);
      } catch (KvException e) {
        // Neither a damaged entry nor a failed engine read should fail the write.
        return null;
      }
    }

    /** Returns whether a change is in the engine although its write failed. */
    private boolean wasApplied(int index) {
      Response.Changed changed = changes.get(index).changed();
      Entry entry = read(keyspaces.get(index), changed.key(), KeyspaceReader.NOTHING_EXPIRES);
      return entry == null ? changed.value() == null : entry.version().equals(changed.version());
    }

    /**
     * Publishes the changes once all earlier writes have ended. Call before unlocking the keys.
     *
     * @param hasSucceeded if false, only the changes that are found in the engine are published
     */
    void end(boolean hasSucceeded) {
      List<StoredChange> applied =
          hasSucceeded
              ? changes
              : IntStream.range(0, changes.size())
                  .filter(this::wasApplied)
                  .mapToObj(changes::get)
                  .toList();
      synchronized (inFlight) {
        hasEnded = true;
        toPublish = applied;
        for (Write first = inFlight.peek();
            first != null && first.hasEnded;
            first = inFlight.peek()) {
          inFlight.remove();
          history.add(first.toPublish, StoredChange.endOf(first.number));
        }
      }
    }
  }
}
