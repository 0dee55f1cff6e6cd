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
 * Tells those who watch an embedded store what is written to it. Many write at once, so each write
 * gets its place before anybody can read what it has written, and is told when all before it have
 * ended: whoever writes because of what he has read comes later. Until somebody has watched,
 * writers pay for a look at a field. Thread-safe.
 */
final class WriteFeed {
  /** Stands for the store in tokens: positions mean nothing once it was opened again. */
  private final long group;

  private final ChangeHistory history;
  private final StripedLocks locks;
  private final RevisionSource revisions;
  private final LongSupplier now;
  private final ReentrantLock beginning = new ReentrantLock();
  private volatile boolean isOn;
  private boolean isComplete;

  // Guarded by the deque.
  private final Deque<Write> inFlight = new ArrayDeque<>();
  private long last;

  /**
   * Makes one that nobody watches.
   *
   * @param now the hybrid time by which entries have expired
   */
  WriteFeed(Platform platform, StripedLocks locks, RevisionSource revisions, LongSupplier now) {
    this.group = platform.random().nextLong() >>> 2;
    this.history = new ChangeHistory(HistoryBudget.usual(), platform, StoredChange.endOf(0));
    this.locks = locks;
    this.revisions = revisions;
    this.now = now;
  }

  long group() {
    return group;
  }

  /** Returns what takes the changes of a write, whose keys are locked; null if nobody watches. */
  @Nullable Write begin() {
    if (!isOn) {
      return null;
    }
    synchronized (inFlight) {
      Write write = new Write(++last, revisions.timestamp());
      inFlight.add(write);
      return write;
    }
  }

  /** Answers a query, as {@link ChangeHistory#read}; the first one waits for writes under way. */
  CompletableFuture<Response.Changes.Part> read(Query.ReadChanges query, Deadline deadline) {
    beginning.lock();
    try {
      if (!isComplete) {
        isOn = true;
        // Whoever has not seen that has ended then.
        locks.lock(locks.all(), deadline);
        locks.unlock(locks.all());
        isComplete = true;
      }
    } finally {
      beginning.unlock();
    }
    return history.read(query);
  }

  /** Keeps changes from now on, and returns the last position. The caller holds all locks. */
  long turnOn() {
    isOn = true;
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

  /** One write of the engine. */
  final class Write {
    private final long number;

    /** All its changes have this time, so that no restore splits them. */
    private final long timestamp;

    private final List<StoredChange> changes = new ArrayList<>(1);
    private final List<KeyspaceTable> keyspaces = new ArrayList<>(1);
    private List<StoredChange> told = List.of();
    private boolean hasEnded;

    Write(long number, long timestamp) {
      this.number = number;
      this.timestamp = timestamp;
    }

    /** Takes note of a value, before the engine is given it. */
    void put(KeyspaceTable keyspace, Bytes key, Bytes value, ValueHeader header) {
      add(keyspace, key, value, header, previous(keyspace, key, now.getAsLong()));
    }

    /** Takes note of a removal, before the engine is given it. */
    void remove(KeyspaceTable keyspace, Bytes key) {
      add(keyspace, key, null, removal(), previous(keyspace, key, now.getAsLong()));
    }

    /** As {@link #remove}, of an entry whose time is up. */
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
        // What is damaged can be written over, and an engine that has failed tells nothing.
        return null;
      }
    }

    /** Returns whether a write that has failed has brought a change about all the same. */
    private boolean isThere(int place) {
      Response.Changed changed = changes.get(place).changed();
      Entry entry = read(keyspaces.get(place), changed.key(), KeyspaceReader.NOTHING_EXPIRES);
      return entry == null ? changed.value() == null : entry.version().equals(changed.version());
    }

    /**
     * Has the changes told; before the keys are unlocked.
     *
     * @param hasSucceeded whether they have certainly happened; else it is looked
     */
    void end(boolean hasSucceeded) {
      List<StoredChange> happened =
          hasSucceeded
              ? changes
              : IntStream.range(0, changes.size())
                  .filter(this::isThere)
                  .mapToObj(changes::get)
                  .toList();
      synchronized (inFlight) {
        hasEnded = true;
        told = happened;
        for (Write first = inFlight.peek();
            first != null && first.hasEnded;
            first = inFlight.peek()) {
          inFlight.remove();
          history.add(first.told, StoredChange.endOf(first.number));
        }
      }
    }
  }
}
