package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a keyspace, made directly, in a transaction or in a snapshot.
 *
 * @param counter null in a transaction, which can only scan
 */
record RecordReads(
    Function<List<Bytes>, Map<Bytes, Entry>> getter,
    Function<Scan, Page> scanner,
    @Nullable ToLongFunction<KeyRange> counter,
    boolean isEmbedded) {
  /** The most rows or jobs that one request handles. */
  static final int BATCH = 256;

  /** The size at which a stream or a build ends a batch of rows. */
  static final long BATCH_BYTES = 4 << 20;

  /**
   * A node limits a response to 16 MiB, but an embedded store only to half the heap. It costs no
   * round trips, so rows of unknown size are read from it in parts of this many.
   */
  private static final int EMBEDDED_KEYS = 16;

  @Nullable Entry get(Bytes key) {
    return getAll(List.of(key)).get(key);
  }

  /** Reads entries in one request, or in several if they do not fit in one response. */
  Map<Bytes, Entry> getAll(List<Bytes> keys) {
    try {
      return keys.isEmpty() ? Map.of() : getter.apply(keys);
    } catch (KvException e) {
      if (e.code() != ErrorCode.TOO_LARGE || keys.size() == 1) {
        throw e;
      }
      int half = keys.size() / 2;
      Map<Bytes, Entry> found = new LinkedHashMap<>(getAll(keys.subList(0, half)));
      found.putAll(getAll(keys.subList(half, keys.size())));
      return found;
    }
  }

  /**
   * Reads the first keys, until their values have reached {@link #BATCH_BYTES}.
   *
   * @param atLeast the number of keys to read whatever their size
   * @return the entry of each key that was read, or null if it is absent
   */
  List<@Nullable Entry> getFirst(List<Bytes> keys, int atLeast) {
    List<@Nullable Entry> entries = new ArrayList<>(keys.size());
    int partSize = isEmbedded ? EMBEDDED_KEYS : keys.size();
    long bytes = 0;
    while (entries.size() < keys.size() && (bytes < BATCH_BYTES || entries.size() < atLeast)) {
      List<Bytes> part =
          keys.subList(entries.size(), Math.min(keys.size(), entries.size() + partSize));
      try {
        Map<Bytes, Entry> found = getter.apply(part);
        for (Bytes key : part) {
          Entry entry = found.get(key);
          entries.add(entry);
          bytes += entry == null ? 0 : entry.value().length();
        }
      } catch (KvException e) {
        if (e.code() != ErrorCode.TOO_LARGE || part.size() == 1) {
          throw e;
        }
        partSize = part.size() / 2;
      }
    }
    return entries;
  }

  /**
   * Passes on each item with the value of its key, or null, and holds one batch at a time. This is
   * for rows that the application has not asked for, so the reads do not count as its own.
   */
  <T> void forEachValue(
      List<T> items, Function<T, Bytes> key, BiConsumer<T, @Nullable Bytes> action) {
    int size = BATCH;
    for (int done = 0; done < items.size(); ) {
      List<Bytes> keys =
          items.subList(done, Math.min(items.size(), done + size)).stream().map(key).toList();
      List<@Nullable Entry> entries = EscapedWrites.unrecorded(() -> getFirst(keys, 1));
      for (Entry entry : entries) {
        action.accept(items.get(done++), entry == null ? null : entry.value());
      }
      size = nextSize(keys.size(), entries.size(), BATCH);
    }
  }

  /** Returns how many keys to ask for after {@link #getFirst} has read some of those asked for. */
  static int nextSize(int asked, int read, int max) {
    return read < asked ? read : Math.min(2 * asked, max);
  }

  /** Lists the keys under a prefix from a key on, without the prefix, unless there are too many. */
  Optional<List<Bytes>> idsUnder(Bytes prefix, Bytes from, int max) {
    List<Entry> listed =
        list(Scan.range(KeyRange.of(from, Keys.end(prefix))).keysOnly().limit(max + 1L));
    return listed.size() > max
        ? Optional.empty()
        : Optional.of(listed.stream().map(each -> Keys.withoutPrefix(prefix, each.key())).toList());
  }

  /** Counts the keys of a range, however long that takes. */
  long count(KeyRange range) {
    try {
      if (counter != null) {
        return range.isEmpty() ? 0 : counter.applyAsLong(range);
      }
    } catch (KvException e) {
      // One timeout covers a whole count, but only one page of a scan.
      if (e.code() != ErrorCode.DEADLINE_EXCEEDED) {
        throw e;
      }
    }
    AtomicLong count = new AtomicLong();
    forEachBatch(Scan.range(range).keysOnly(), batch -> count.addAndGet(batch.size()));
    return count.get();
  }

  /** Returns the first key of a range, or null if it is empty. */
  @Nullable Bytes firstKey(KeyRange range) {
    List<Entry> first = list(Scan.range(range).keysOnly().limit(1));
    return first.isEmpty() ? null : first.get(0).key();
  }

  /** Reads all entries of a scan, which must have a limit. */
  List<Entry> list(Scan scan) {
    List<Entry> entries = new ArrayList<>();
    forEachBatch(scan, entries::addAll);
    return entries;
  }

  void forEachBatch(Scan scan, Consumer<List<Entry>> action) {
    for (Scan rest = scan; rest != null && !rest.range().isEmpty(); ) {
      Page page = scanner.apply(rest);
      inBatches(page.entries(), action);
      rest = page.next();
    }
  }

  private static <T> void inBatches(List<T> all, Consumer<List<T>> action) {
    for (int from = 0; from < all.size(); from += BATCH) {
      action.accept(all.subList(from, Math.min(all.size(), from + BATCH)));
    }
  }
}
