package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ValueHeader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the changes of a transaction's steps on top of another view, so that they are applied
 * together or not at all. All changes share one stamp. Not thread-safe.
 */
final class StagedView implements WriteView {
  private record Key(int keyspace, Bytes key) {}

  private final WriteView delegate;
  private final OptionalLong asOf;
  private final Map<Key, @Nullable StoredEntry> changes = new LinkedHashMap<>();
  private @Nullable ValueHeader stamp;
  private long bytes;

  /** The size of the staged values, less those that the request itself has brought. */
  private long heldBytes;

  /**
   * Creates a view without changes.
   *
   * @param asOf the hybrid time at which staged entries expire, by default that of the stamp
   * @param suppliedBytes the size of the values that the steps put
   */
  StagedView(WriteView delegate, OptionalLong asOf, long suppliedBytes) {
    this.heldBytes = -suppliedBytes;
    this.asOf = asOf;
    this.delegate = delegate;
  }

  /** Returns whether a step has written or deleted this entry. */
  boolean hasWritten(int keyspace, Bytes key) {
    return changes.containsKey(new Key(keyspace, key));
  }

  /** Applies all changes to the underlying view. */
  void writeThrough() {
    changes.forEach((target, entry) -> {
      if (entry == null) {
        delegate.remove(target.keyspace(), target.key());
      } else {
        delegate.put(target.keyspace(), target.key(), entry.value(), entry.header());
      }
    });
  }

  @Override
  public ValueHeader stamp() {
    ValueHeader known = stamp;
    if (known == null) {
      known = delegate.stamp();
      stamp = known;
    }
    return known;
  }

  @Override
  public @Nullable StoredEntry find(int keyspace, Bytes key) {
    Key target = new Key(keyspace, key);
    StoredEntry changed = changes.get(target);
    if (changed == null) {
      return changes.containsKey(target) ? null : delegate.find(keyspace, key);
    }
    ValueHeader header = changed.header();
    return header.lease() == 0 && header.isExpiredAt(asOf.orElse(stamp().timestamp()))
        ? null
        : changed;
  }

  @Override
  public boolean has(int keyspace, Bytes key) {
    return hasWritten(keyspace, key) ? find(keyspace, key) != null : delegate.has(keyspace, key);
  }

  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return delegate.hasRoom(changes.size() + count, bytes + keysAndValues);
  }

  @Override
  public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
    stage(new Key(keyspace, key), new StoredEntry(header, value));
    bytes += (long) WriteView.countedBytes(key) + value.length();
  }

  @Override
  public void remove(int keyspace, Bytes key) {
    stage(new Key(keyspace, key), null);
    bytes += WriteView.countedBytes(key);
  }

  private void stage(Key target, @Nullable StoredEntry entry) {
    heldBytes += valueBytes(entry) - valueBytes(changes.put(target, entry));
    if (heldBytes > 0) {
      delegate.hold(heldBytes);
    }
  }

  private static int valueBytes(@Nullable StoredEntry entry) {
    return entry == null ? 0 : entry.value().length();
  }

  /** Ignores staged changes, because only checks read ranges and they run before the steps. */
  @Override
  public Result.Measured measure(int keyspace, KeyRange range, long maxCount) {
    return delegate.measure(keyspace, range, maxCount);
  }

  @Override
  public Keys keys(int keyspace, KeyRange range) {
    return delegate.keys(keyspace, range);
  }
}
