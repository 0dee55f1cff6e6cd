package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ValueHeader;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the steps of a transaction see: the view below with their own changes, which get there
 * together, or not at all. They have one stamp. For one thread.
 */
final class StagedView implements WriteView {
  private record Place(int keyspace, Bytes key) {}

  private final WriteView below;
  private final Map<Place, @Nullable StoredEntry> changes = new LinkedHashMap<>();
  private @Nullable ValueHeader stamp;
  private long bytes;

  StagedView(WriteView below) {
    this.below = below;
  }

  /** Returns whether the steps have written this entry. */
  boolean hasWritten(int keyspace, Bytes key) {
    return changes.containsKey(new Place(keyspace, key));
  }

  /** Brings all changes to the view below. */
  void writeThrough() {
    changes.forEach(
        (place, entry) -> {
          if (entry == null) {
            below.remove(place.keyspace(), place.key());
          } else {
            below.put(place.keyspace(), place.key(), entry.value(), entry.header());
          }
        });
  }

  @Override
  public ValueHeader stamp() {
    ValueHeader known = stamp;
    if (known == null) {
      known = below.stamp();
      stamp = known;
    }
    return known;
  }

  @Override
  public @Nullable StoredEntry find(int keyspace, Bytes key) {
    Place place = new Place(keyspace, key);
    StoredEntry changed = changes.get(place);
    if (changed == null) {
      return changes.containsKey(place) ? null : below.find(keyspace, key);
    }
    ValueHeader header = changed.header();
    return header.lease() == 0 && header.isExpiredAt(stamp().timestamp()) ? null : changed;
  }

  @Override
  public boolean has(int keyspace, Bytes key) {
    return hasWritten(keyspace, key) ? find(keyspace, key) != null : below.has(keyspace, key);
  }

  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return below.hasRoom(changes.size() + count, bytes + keysAndValues);
  }

  @Override
  public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
    changes.put(new Place(keyspace, key), new StoredEntry(header, value));
    bytes += (long) key.length() + value.length();
  }

  @Override
  public void remove(int keyspace, Bytes key) {
    changes.put(new Place(keyspace, key), null);
    bytes += key.length();
  }

  /** Only checks look at ranges, before there are changes. */
  @Override
  public Result.Measured measure(int keyspace, KeyRange range) {
    return below.measure(keyspace, range);
  }

  @Override
  public Keys keys(int keyspace, KeyRange range) {
    return below.keys(keyspace, range);
  }
}
