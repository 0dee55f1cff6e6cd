package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.jcache.Mutations.Mode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;

/** Runs the operations of a cache on several keys, which are atomic for each key. Thread-safe. */
final class BulkMutations<K, V> {
  /** Few, because the values of one transaction are in memory at once. */
  private static final int KEYS_PER_TRANSACTION = 32;

  private final Mutations<K, V> mutations;
  private final StoredEntries<K, V> entries;
  private final Expiries expiries;
  private final Integration<K, V> integration;
  private final Listeners<K, V> listeners;
  private final Statistics statistics;
  private final KeyLocks locks;

  BulkMutations(
      Mutations<K, V> mutations,
      StoredEntries<K, V> entries,
      Expiries expiries,
      Integration<K, V> integration,
      Listeners<K, V> listeners,
      Statistics statistics,
      KeyLocks locks) {
    this.mutations = mutations;
    this.entries = entries;
    this.expiries = expiries;
    this.integration = integration;
    this.listeners = listeners;
    this.statistics = statistics;
    this.locks = locks;
  }

  /** Stores several values, and calls the writer once. */
  void putAll(List<Cache.Entry<? extends K, ? extends V>> all) {
    changeAll(
        all,
        Cache.Entry::getKey,
        CacheWriter::writeAll,
        expiries.isUniform(),
        (entry, mutation) -> mutation.setValue(entry.getValue()));
  }

  /** Removes several keys, and calls the writer once. */
  void removeAll(List<K> keys) {
    changeAll(
        keys, key -> key, CacheWriter::deleteAll, false, (key, mutation) -> mutation.remove());
  }

  /**
   * Runs an operation that calls no writer for each item. One write at a time would wait for a
   * request and a sync each, so several share a transaction.
   *
   * @param isBlind whether nothing depends on the state of the keys, so that they need not be read
   */
  private <T> void runAll(
      List<T> items,
      Function<T, K> keyOf,
      boolean isBlind,
      BiConsumer<T, Mutation<K, V>> operation) {
    for (List<T> some : partition(items)) {
      if (!tryTogether(some, keyOf, isBlind, operation)) {
        some.forEach(item -> runAlone(item, keyOf, operation));
      }
    }
  }

  private static <T> List<List<T>> partition(List<T> items) {
    List<List<T>> parts = new ArrayList<>();
    for (int from = 0; from < items.size(); from += KEYS_PER_TRANSACTION) {
      parts.add(items.subList(from, Math.min(items.size(), from + KEYS_PER_TRANSACTION)));
    }
    return parts;
  }

  private <T> void runAlone(T item, Function<T, K> keyOf, BiConsumer<T, Mutation<K, V>> operation) {
    mutations.run(
        keyOf.apply(item),
        Mode.WRITTEN,
        mutation -> {
          operation.accept(item, mutation);
          return true;
        });
  }

  /** Returns false if it has changed nothing, and each item must run alone. */
  private <T> boolean tryTogether(
      List<T> items,
      Function<T, K> keyOf,
      boolean isBlind,
      BiConsumer<T, Mutation<K, V>> operation) {
    if (listeners.hasSynchronous()) {
      // Such a listener runs before the next key changes, and may write that key or end the call.
      return false;
    }
    List<List<Bytes>> ids = items.stream().map(keyOf).map(entries::ids).toList();
    if (listeners.isEmpty()) {
      return tryWrite(items, keyOf, ids, isBlind, operation, entries::tryWriteAll);
    }
    // An event needs the previous value, and the lock keeps the events of a key in order.
    return locks.with(
        ids.stream().flatMap(List::stream).toList(),
        () -> tryWrite(items, keyOf, ids, false, operation, this::tryWriteAnnounced));
  }

  private boolean tryWriteAnnounced(List<StoredEntries.Write> writes) {
    List<OrderedEvents.OwnWrite> events = listeners.tryAnnounceAll(writes);
    return events != null && mutations.writeAnnounced(events, () -> entries.tryWriteAll(writes));
  }

  private <T> boolean tryWrite(
      List<T> items,
      Function<T, K> keyOf,
      List<List<Bytes>> ids,
      boolean isBlind,
      BiConsumer<T, Mutation<K, V>> operation,
      Predicate<List<StoredEntries.Write>> writer) {
    long start = statistics.start();
    boolean skipsRead = isBlind && ids.stream().allMatch(each -> each.size() == 1);
    List<StoredEntries.Found<V>> found;
    try {
      found =
          skipsRead
              ? ids.stream().map(each -> entries.absent(each.get(0))).toList()
              : entries.readAll(ids);
    } catch (CacheException e) {
      if (StoredEntries.isRefusal(e.getCause())) {
        return false;
      }
      throw e;
    }
    List<StoredEntries.Write> writes = new ArrayList<>();
    List<Mutation.Action> changed = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      StoredEntries.Found<V> before = found.get(i);
      if (before.isOutdated() || !before.hidden().isEmpty()) {
        return false;
      }
      K key = keyOf.apply(items.get(i));
      Mutation<K, V> mutation = new Mutation<>(key, before, entries, integration::readThrough);
      operation.accept(items.get(i), mutation);
      if (mutation.action() == Mutation.Action.NONE) {
        continue;
      }
      Expiry expiry = mutations.expiry(before, mutation.encoded());
      if (skipsRead || mutations.changes(before, mutation.encoded(), expiry)) {
        StoredEntries.Stored next = entries.next(entries.encodeKey(key), mutation.encoded());
        writes.add(new StoredEntries.Write(before.id(), skipsRead ? null : before, next, expiry));
        changed.add(mutation.action());
      }
    }
    if (writes.isEmpty()) {
      entries.awaitDurable(entries.keyspace(), ids.stream().flatMap(List::stream).toList());
    } else if (!writer.test(writes)) {
      return false;
    }
    // The first change carries the time of all, so that the averages stay right.
    for (Mutation.Action action : changed) {
      mutations.countChange(action, start);
      start = statistics.start();
    }
    return true;
  }

  /**
   * Like {@link #runAll}, but first calls the writer, if there is one. That removes the items that
   * it has written from the collection, and if it fails, the cache still changes for those. No
   * failure keeps a written item from being applied.
   */
  private <T> void changeAll(
      List<T> items,
      Function<T, K> keyOf,
      BiConsumer<CacheWriter<K, V>, Collection<T>> write,
      boolean isBlind,
      BiConsumer<T, Mutation<K, V>> operation) {
    if (!integration.writesThrough() || items.isEmpty()) {
      runAll(items, keyOf, isBlind, operation);
      return;
    }
    locks.withAll(
        items.stream().map(keyOf).map(entries::ids).toList(),
        () -> {
          Set<T> unwritten = new LinkedHashSet<>(items);
          List<RuntimeException> failures = new ArrayList<>();
          try {
            integration.write(writer -> write.accept(writer, unwritten));
            unwritten.clear();
          } catch (CacheWriterException e) {
            failures.add(e);
          }
          for (List<T> some :
              partition(items.stream().filter(item -> !unwritten.contains(item)).toList())) {
            applyWritten(some, keyOf, operation, failures);
          }
          if (!failures.isEmpty()) {
            throw failures.get(0);
          }
        });
  }

  private <T> void applyWritten(
      List<T> items,
      Function<T, K> keyOf,
      BiConsumer<T, Mutation<K, V>> operation,
      List<RuntimeException> failures) {
    try {
      if (tryTogether(items, keyOf, false, operation)) {
        return;
      }
    } catch (RuntimeException e) {
      // Alone, each item is either applied, or its outdated entry is discarded.
      failures.add(e);
    }
    for (T item : items) {
      try {
        runAlone(item, keyOf, operation);
      } catch (RuntimeException e) {
        failures.add(e);
      }
    }
  }

  /** Loads keys with one call of the loader, and returns the values that it found. */
  Map<K, V> load(List<K> keys, boolean replaces) {
    Map<K, V> loaded = new HashMap<>();
    locks.withAll(
        keys.stream().map(entries::ids).toList(),
        () -> {
          Map<K, V> found = integration.loadAll(keys);
          List<K> present = keys.stream().filter(key -> found.get(key) != null).toList();
          present.forEach(key -> loaded.put(key, found.get(key)));
          runAll(
              present,
              key -> key,
              false,
              (key, mutation) -> {
                if (replaces || !mutation.exists()) {
                  mutation.load(Objects.requireNonNull(loaded.get(key)));
                }
              });
        });
    return loaded;
  }
}
