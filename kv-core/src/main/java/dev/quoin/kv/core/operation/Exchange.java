package dev.quoin.kv.core.operation;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.core.entry.Condition;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which a full store admits a write that puts entries. An <em>exchange</em> is a small
 * batch or transaction that deletes at least as many stored keys as it creates. Moving an entry,
 * such as claiming a job, is often the step before deleting it, so a store that rejected exchanges
 * could stay full for good. Not thread-safe.
 *
 * <p>A store applies this rule only after it has rejected a write for lack of space, so other
 * writes pay nothing for it. Exchanges can still leave garbage or longer values behind. They may
 * therefore use only a part of the reserve of memory and disk, and a quota, which has no reserve,
 * has the stricter rule of {@link #addsNoBytes}.
 */
public final class Exchange {
  /** The most bytes of keys and values that an exchange may put. */
  private static final int MAX_BYTES = 64 << 10;

  /** Shorter values count as this long, so that a counter or a status can change. */
  private static final int MIN_VALUE_BYTES = 32;

  private static final int DELETED = -1;

  /** A key, with the number of its keyspace. */
  public record Key(int keyspace, Bytes key) {}

  /** The length of the value that the write leaves under each key, or {@link #DELETED}. */
  private final Map<Key, Integer> changes = new LinkedHashMap<>();

  private final List<Precondition> checks;
  private long putBytes;

  /** The keys that the write adds to the expiry index. */
  private int expiries;

  private Exchange(List<Precondition> checks) {
    this.checks = checks;
  }

  /** Returns null unless the write is an exchange for some contents of the store. */
  public static @Nullable Exchange of(Operation write) {
    Exchange exchange;
    if (write instanceof BatchOperation batch) {
      exchange = new Exchange(List.of());
      batch.writes().forEach(each -> exchange.add(batch.keyspace(), each));
    } else if (write instanceof TransactOperation transaction) {
      exchange = new Exchange(transaction.checks());
      if (transaction.otherwise().stream().anyMatch(Command::addsData)
          || !transaction.then().stream().allMatch(exchange::add)) {
        return null;
      }
    } else {
      return null;
    }
    boolean isSmallPut = exchange.putBytes > 0 && exchange.putBytes <= MAX_BYTES;
    return isSmallPut && exchange.changes.containsValue(DELETED) ? exchange : null;
  }

  private void add(int keyspace, Batch.Write write) {
    if (write instanceof Batch.Put put) {
      put(keyspace, put.key(), put.value().length(), !put.expiry().equals(Expiry.NEVER));
    } else {
      changes.put(new Key(keyspace, write.key()), DELETED);
    }
  }

  /** Returns false for a step that adds data of an unknown size. */
  private boolean add(Operation step) {
    switch (step) {
      case PutOperation put ->
          put(put.keyspace(), put.key(), put.value().length(), !put.changesOneRecord());
      case IncrementOperation increment ->
          put(increment.keyspace(), increment.key(), MIN_VALUE_BYTES, false);
      case DeleteOperation delete -> changes.put(new Key(delete.keyspace(), delete.key()), DELETED);
      default -> {
        return !step.addsData();
      }
    }
    return true;
  }

  private void put(int keyspace, Bytes key, int valueBytes, boolean expires) {
    changes.put(new Key(keyspace, key), valueBytes);
    putBytes += (long) key.length() + valueBytes;
    expiries += expires ? 1 : 0;
  }

  /** Returns the keys that the write puts or deletes. */
  public Set<Key> keys() {
    return changes.keySet();
  }

  /** Returns whether the write deletes a stored key, and at least as many as it creates. */
  public boolean addsNoKey(Predicate<Key> isStored) {
    int created = expiries;
    int deleted = 0;
    for (Map.Entry<Key, Integer> change : changes.entrySet()) {
      boolean exists = isStored.test(change.getKey());
      if (change.getValue() == DELETED) {
        deleted += exists ? 1 : 0;
      } else {
        created += exists ? 0 : 1;
      }
    }
    return deleted > 0 && created <= deleted;
  }

  /**
   * Returns whether the write leaves a keyspace no larger. A stored entry counts only if the write
   * checks its version, because concurrent writes could otherwise all spend the same entry. A
   * counter whose bounds exclude 0 is certain to exist, so it counts unless the write deletes it.
   */
  public boolean addsNoBytes(int keyspace, Map<Key, Entry> stored) {
    Set<Key> checked = new HashSet<>();
    for (Precondition check : checks) {
      if (check instanceof Precondition.OfEntry one && checksVersion(one)) {
        checked.add(new Key(one.keyspace(), one.key()));
      } else if (check instanceof Precondition.OfCounter counter && !counter.holds(null)) {
        Key key = new Key(counter.keyspace(), counter.key());
        if (!counter.isNegated() && changes.getOrDefault(key, DELETED) != DELETED) {
          checked.add(key);
        }
      }
    }
    long added = 0;
    for (Map.Entry<Key, Integer> change : changes.entrySet()) {
      Key key = change.getKey();
      if (key.keyspace() == keyspace) {
        Entry old = checked.contains(key) ? stored.get(key) : null;
        added += size(key, change.getValue());
        added -= size(key, old == null ? DELETED : old.value().length());
      }
    }
    return added <= 0;
  }

  private static long size(Key key, int valueBytes) {
    return valueBytes == DELETED
        ? 0
        : (long) key.key().length() + Math.max(MIN_VALUE_BYTES, valueBytes);
  }

  /**
   * Returns whether one of the {@link #keys} has lost the version that the write expects. The write
   * then adds nothing, and its caller should learn of the conflict.
   */
  public boolean isOutdated(Map<Key, Entry> stored) {
    for (Precondition check : checks) {
      if (check instanceof Precondition.OfEntry one && checksVersion(one)) {
        Key key = new Key(one.keyspace(), one.key());
        Entry entry = stored.get(key);
        if (changes.containsKey(key)
            && !one.condition().holds(entry == null ? null : entry.version())) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean checksVersion(Precondition.OfEntry check) {
    return check.condition() instanceof Condition.VersionIs && !check.isNegated();
  }
}
