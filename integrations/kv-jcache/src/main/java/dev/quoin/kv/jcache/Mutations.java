package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.cache.CacheException;
import javax.cache.processor.EntryProcessorException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the operations of a cache atomically: reads the key, decides, calls the writer, writes if
 * the key is unchanged, and waits for the synchronous listeners. Thread-safe.
 */
final class Mutations<K, V> {

  private final StoredEntries<K, V> entries;
  private final Expiries expiries;
  private final Integration<K, V> integration;
  private final Listeners<K, V> listeners;
  private final Statistics statistics;
  private final KeyLocks locks;

  /** The variations of an operation. */
  enum Mode {
    /** Counts as a hit or a miss. */
    READING,
    /** Does not count as a hit or a miss. */
    WRITING,
    /** A get that may load. It is {@link #READING}, but waits for the disk only if it writes. */
    LOADING,
    /** Part of a bulk operation that has already called the writer. */
    WRITTEN
  }

  Mutations(
      StoredEntries<K, V> entries,
      Expiries expiries,
      Integration<K, V> integration,
      Listeners<K, V> listeners,
      Statistics statistics,
      KeyLocks locks) {
    this.entries = entries;
    this.expiries = expiries;
    this.integration = integration;
    this.listeners = listeners;
    this.statistics = statistics;
    this.locks = locks;
  }

  /** Runs an operation. It runs again after a conflict, unless the writer has been called. */
  <T extends @Nullable Object> T run(K key, Mode mode, Function<Mutation<K, V>, T> operation) {
    return run(entries.keyspace(), key, mode, null, operation);
  }

  /** Runs an operation that has nothing to do in one state of its key, which saves a request. */
  <T extends @Nullable Object> T run(
      K key, Mode mode, Ends ends, Function<Mutation<K, V>, T> operation) {
    return run(entries.keyspace(), key, mode, ends, operation);
  }

  /** Runs an operation that writes through a {@linkplain StoredEntries#inBulk view}. */
  <T extends @Nullable Object> T run(
      Keyspace target,
      K key,
      Mode mode,
      @Nullable Ends ends,
      Function<Mutation<K, V>, T> operation) {
    List<Bytes> ids = entries.ids(key);
    long start = statistics.start();
    return locks.with(
        ids,
        () -> {
          Runnable onConflict = entries.newConflictCheck();
          while (true) {
            StoredEntries.Found<V> found = entries.readToWrite(target, ids, ends);
            Mutation<K, V> mutation = new Mutation<>(key, found, entries, integration::readThrough);
            T result;
            try {
              result = operation.apply(mutation);
            } catch (EntryProcessorException e) {
              StoredEntries.withDurable(target, durable -> durable.awaitDurableBefore(e, ids));
              throw e;
            }
            if (commit(target, ids, found, mutation, mode, start, onConflict)) {
              if (mode != Mode.LOADING && !writes(found, mutation)) {
                entries.awaitDurable(target, ids, found, ends);
              }
              return result;
            }
          }
        });
  }

  private boolean writes(StoredEntries.Found<V> found, Mutation<K, V> mutation) {
    return mutation.action() != Mutation.Action.NONE
        && mutation.action() != Mutation.Action.ACCESS
        && (found.value() != null || mutation.action() != Mutation.Action.REMOVE);
  }

  /** Returns false if the key has changed and nothing was done. */
  private boolean commit(
      Keyspace target,
      List<Bytes> ids,
      StoredEntries.Found<V> found,
      Mutation<K, V> mutation,
      Mode mode,
      long start,
      Runnable onConflict) {
    Mutation.Action action = mutation.action();
    if (action == Mutation.Action.NONE || action == Mutation.Action.ACCESS) {
      if (action == Mutation.Action.ACCESS) {
        entries.expire(found, expiries.forAccess());
      }
      count(mutation, mode, start);
      return true;
    }
    Bytes key = entries.encodeKey(mutation.getKey());
    boolean isWritten = integration.writesThrough() && action != Mutation.Action.LOAD;
    if (isWritten && mode != Mode.WRITTEN) {
      writeThrough(mutation);
    }
    StoredEntries.Found<V> before = found;
    Bytes value = mutation.encoded();
    Expiry expiry = expiry(before, value);
    try {
      // An outdated value counts as none here, but a process with the earlier class still reads it.
      while ((changes(before, value, expiry) || before.isOutdated())
          && !write(target, before, entries.next(key, value), expiry)) {
        onConflict.run();
        before = entries.read(ids);
        // A change of only the expiry is no conflict. Nor is any change after a write-through,
        // which holds the lock: the entry has at most expired or been cleared.
        if (!isWritten && !Objects.equals(before.value(), found.value())) {
          return false;
        }
        expiry = expiry(before, value);
      }
    } catch (CacheException e) {
      if (isWritten) {
        discard(before.id(), e);
      }
      throw e;
    }
    count(mutation, mode, start);
    if (changes(before, value, expiry)) {
      countChange(action, start);
    }
    return true;
  }

  void countChange(Mutation.Action action, long start) {
    if (action == Mutation.Action.SET) {
      statistics.put(start);
    } else if (action == Mutation.Action.REMOVE) {
      statistics.removal(start);
    }
  }

  /** Makes a conditional write. */
  private boolean write(
      Keyspace target, StoredEntries.Found<V> before, StoredEntries.Stored next, Expiry expiry) {
    OrderedEvents.OwnWrite event =
        changes(before, next.value(), expiry)
            ? listeners.announce(before.id(), before.value(), next)
            : null;
    return writeAnnounced(
        event == null ? List.of() : List.of(event),
        () -> writeOrDelete(target, before, next, expiry, event));
  }

  /** A full store has no room for a tombstone, so a removal then deletes the entry instead. */
  private boolean writeOrDelete(
      Keyspace target,
      StoredEntries.Found<V> before,
      StoredEntries.Stored next,
      Expiry expiry,
      OrderedEvents.@Nullable OwnWrite event) {
    try {
      return entries.write(target, before, next, expiry);
    } catch (CacheException e) {
      if (next.value() != null || !StoredEntries.isFull(e)) {
        throw e;
      } else if (event != null) {
        event.deletes(before.write());
      }
      return entries.deleteIfUnchanged(target, before);
    }
  }

  /**
   * Makes a conditional write of locked keys, and reports its outcome to their events. The
   * synchronous listeners run once the keys are unlocked.
   */
  boolean writeAnnounced(List<OrderedEvents.OwnWrite> events, BooleanSupplier write) {
    boolean isWritten = false;
    try {
      isWritten = write.getAsBoolean();
      return isWritten;
    } finally {
      for (OrderedEvents.OwnWrite event : events) {
        if (isWritten) {
          event.succeeded();
          locks.afterUnlock(event.id(), event::await);
        } else {
          event.cancel();
        }
      }
    }
  }

  /** Deletes an entry that is older than what the writer has written, if the store allows it. */
  private void discard(Bytes id, CacheException cause) {
    try {
      entries.delete(id);
    } catch (CacheException e) {
      cause.addSuppressed(e);
    }
  }

  private void writeThrough(Mutation<K, V> mutation) {
    V value = mutation.peek();
    integration.write(writer -> {
      if (value == null) {
        writer.delete(mutation.getKey());
      } else {
        writer.write(new QuoinCacheEntry<>(mutation.getKey(), value));
      }
    });
  }

  Expiry expiry(StoredEntries.Found<V> before, @Nullable Bytes value) {
    return value == null
        ? Expiry.NEVER
        : before.value() == null ? expiries.forCreation() : expiries.forUpdate();
  }

  /** An entry that would expire as it is created is not stored. */
  boolean changes(StoredEntries.Found<V> before, @Nullable Bytes value, Expiry expiry) {
    return before.value() != null || (value != null && !expiry.equals(Expiries.IMMEDIATE));
  }

  private void count(Mutation<K, V> mutation, Mode mode, long start) {
    if (mode == Mode.READING || mode == Mode.LOADING) {
      statistics.get(mutation.existed(), start);
    }
  }

  /** Stores a value, without reading the key if nothing depends on its state. */
  void put(K key, V value) {
    List<Bytes> ids = entries.ids(key);
    if (ids.size() > 1
        || integration.writesThrough()
        || !listeners.isEmpty()
        || !expiries.isUniform()) {
      run(
          key,
          Mode.WRITING,
          mutation -> {
            mutation.setValue(value);
            return true;
          });
      return;
    }
    long start = statistics.start();
    entries.put(
        ids.get(0),
        entries.encodeKey(key),
        entries.encodeOrEvict(key, value),
        expiries.forCreation());
    statistics.put(start);
  }

  /** Removes a key, and returns whether it existed. */
  boolean remove(K key) {
    return run(
        key,
        Mode.WRITING,
        Ends.IF_ABSENT,
        mutation -> {
          mutation.remove();
          return mutation.existed();
        });
  }
}
