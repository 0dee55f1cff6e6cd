package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reads of a keyspace, made directly, in a transaction or in a snapshot. */
record RecordReads(Function<List<Bytes>, Map<Bytes, Entry>> getter, Function<Scan, Page> scanner) {
  /** The most rows or jobs that one request handles. */
  static final int BATCH = 256;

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

  static <T> void inBatches(List<T> all, Consumer<List<T>> action) {
    for (int from = 0; from < all.size(); from += BATCH) {
      action.accept(all.subList(from, Math.min(all.size(), from + BATCH)));
    }
  }
}
