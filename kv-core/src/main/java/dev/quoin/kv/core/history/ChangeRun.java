package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The decoded changes after one position, up to and including another. A run that several watches
 * read is sorted by key, so that each finds its own without examining the others. Thread-safe.
 */
final class ChangeRun {
  /** The number of changes from which a run is worth sharing. */
  static final int SHARED_CHANGES = 512;

  /** The number of searches that cost about as much as sorting. */
  private static final int SEARCHES_BEFORE_SORTING = 3;

  private static final Comparator<StoredChange> BY_KEY =
      Comparator.comparingInt(StoredChange::keyspace).thenComparing(it -> it.changed().key());

  private static final Comparator<StoredChange> BY_POSITION =
      Comparator.comparingLong(it -> it.changed().position());

  final long from;
  final long until;
  private final List<StoredChange> changes = new ArrayList<>();
  private final AtomicInteger searches = new AtomicInteger();

  /** A block whose bytes some of the changes are views of, or null. */
  private final @Nullable ChangeBlock encoded;

  private volatile @Nullable List<StoredChange> byKey;

  /**
   * Decodes blocks until the run is long enough to share.
   *
   * @param blocks consecutive blocks, by their last position
   * @param reached the position up to which the blocks have all changes
   * @param limit the last position that the run may include
   */
  ChangeRun(long from, List<Map.Entry<Long, ChangeBlock>> blocks, long reached, long limit) {
    long end = reached;
    ChangeBlock anyEncoded = null;
    for (Map.Entry<Long, ChangeBlock> block : blocks) {
      anyEncoded = block.getValue() instanceof EncodedChanges ? block.getValue() : anyEncoded;
      for (StoredChange change : block.getValue().changes()) {
        if (change.changed().position() > from && change.changed().position() <= limit) {
          changes.add(change);
        }
      }
      if (changes.size() >= SHARED_CHANGES || block.getKey() >= limit) {
        end = block.getKey();
        break;
      }
    }
    this.from = from;
    this.until = Math.min(end, limit);
    this.encoded = anyEncoded;
  }

  int size() {
    return changes.size();
  }

  /** Returns the changes to a range after a position, in order. */
  List<StoredChange> select(int keyspace, KeyRange range, long after) {
    List<StoredChange> sorted = range.equals(KeyRange.all()) ? null : sortedIfShared();
    List<StoredChange> candidates =
        sorted == null
            ? changes
            : sorted.subList(firstAtOrAfter(sorted, keyspace, range.from()), sorted.size());
    List<StoredChange> found = new ArrayList<>();
    for (StoredChange change : candidates) {
      if (change.keyspace() == keyspace && range.contains(change.changed().key())) {
        if (change.changed().position() > after) {
          found.add(change);
        }
      } else if (sorted != null) {
        break;
      }
    }
    if (sorted != null) {
      found.sort(BY_POSITION);
    }
    return found;
  }

  private @Nullable List<StoredChange> sortedIfShared() {
    if (byKey == null && searches.incrementAndGet() == SEARCHES_BEFORE_SORTING) {
      byKey = changes.stream().sorted(BY_KEY).toList();
    }
    return byKey;
  }

  private static int firstAtOrAfter(List<StoredChange> sorted, int keyspace, @Nullable Bytes key) {
    int low = 0;
    for (int high = sorted.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      StoredChange change = sorted.get(middle);
      if (change.keyspace() < keyspace
          || (change.keyspace() == keyspace
              && key != null
              && change.changed().key().compareTo(key) < 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns a change that keeps no block in memory. */
  Response.Changed detach(Response.Changed changed) {
    return encoded == null ? changed : encoded.detach(changed);
  }
}
