package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.IndexList.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a table or an index in steps, after any of which the process may die.
 *
 * <p>It first marks the indexes as dropped, so that no lookup relies on their remaining entries. It
 * deletes the list of indexes last, and only together with a check that nothing else remains,
 * because the next write gives a table without a list and without rows ready indexes.
 */
record TableDrop(TableLayout<?, ?> layout) {
  private static final int MAX_ROUNDS = 20;

  /** A mark adds up to two bytes to the list, and at a quota any key frees more than 32. */
  private static final int MARKS_PER_KEY = 16;

  void dropTable() {
    StoreContext context = layout.context;
    // A transaction would create a keyspace that does not exist.
    if (context.reads().get(layout.listKey) == null && isEmpty(context.reads())) {
      context.awaitDurableScans();
      return;
    }
    for (int round = 0; round < MAX_ROUNDS; round++) {
      if (mark(index -> true, ranges()) != null) {
        ranges().forEach(context::deleteRange);
      }
      if (context.kv().transact(this::deleteListIfEmpty)) {
        layout.forgetList();
        return;
      }
    }
    throw new KvException(
        ErrorCode.CONFLICT,
        Outcome.PARTIAL,
        layout + " is still being written; stop its writers, and drop it again");
  }

  /** Returns false if the index is not listed. */
  boolean dropIndex(IndexId index) {
    if (!storedList(layout.context.reads()).items().containsKey(index)) {
      layout.context.awaitDurableScans();
      return false;
    }
    List<KeyRange> ranges =
        List.of(
            Keys.under(layout.entries(index)),
            Keys.under(layout.notes(index)),
            KeyRange.single(layout.progressKey(index)),
            KeyRange.single(layout.fenceKey(index)));
    IndexList marked = mark(index::equals, ranges);
    if (marked == null) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          "%s: the store is full, and dropping %s would free no space; delete rows first"
              .formatted(layout, index));
    } else if (!marked.items().containsKey(index)) {
      return false;
    }
    layout.forgetList();
    ranges.forEach(layout.context::deleteRange);
    return true;
  }

  private List<KeyRange> ranges() {
    return List.of(Keys.under(layout.rows), layout.indexKeys());
  }

  private boolean isEmpty(RecordReads reads) {
    return ranges().stream().allMatch(range -> reads.firstKey(range) == null);
  }

  private IndexList storedList(RecordReads reads) {
    return layout.parseUndeclared(reads.get(layout.listKey));
  }

  /**
   * Marks indexes as dropped. A full store admits that only as an exchange, so the write then also
   * deletes some of the keys that the drop will delete anyway.
   *
   * @return the new list, or null if the store is full and the ranges are empty
   */
  private @Nullable IndexList mark(Predicate<IndexId> isDropped, List<KeyRange> ranges) {
    Kv kv = layout.context.kv();
    try {
      return kv.transact(tx -> markIn(tx, isDropped));
    } catch (KvException e) {
      if (!StoreContext.isFull(e)) {
        throw e;
      }
    }
    while (true) {
      List<Bytes> keys = keysToExchange(ranges);
      if (keys.isEmpty()) {
        return null;
      }
      Optional<IndexList> marked =
          kv.transact(
              tx -> deleteIn(tx, keys) ? Optional.of(markIn(tx, isDropped)) : Optional.empty());
      if (marked.isPresent()) {
        return marked.get();
      }
    }
  }

  /** Takes the last range first, so that a table gives index entries, which are small. */
  private List<Bytes> keysToExchange(List<KeyRange> ranges) {
    RecordReads reads = layout.context.reads();
    int count = 1 + storedList(reads).items().size() / MARKS_PER_KEY;
    List<Bytes> keys = new ArrayList<>();
    for (int i = ranges.size() - 1; i >= 0 && keys.size() < count; i--) {
      reads
          .list(Scan.range(ranges.get(i)).keysOnly().limit(count - keys.size()))
          .forEach(entry -> keys.add(entry.key()));
    }
    return keys;
  }

  /** Returns false if one of the keys is gone. A quota counts only the keys that were read. */
  private boolean deleteIn(Transaction tx, List<Bytes> keys) {
    boolean areStored = layout.context.reads(tx).getAll(keys).size() == keys.size();
    if (areStored) {
      keys.forEach(key -> tx.delete(layout.context.keyspace().name(), key));
    }
    return areStored;
  }

  private IndexList markIn(Transaction tx, Predicate<IndexId> isDropped) {
    IndexList stored = storedList(layout.context.reads(tx));
    IndexList list = stored;
    for (IndexId index : stored.items().keySet()) {
      list = isDropped.test(index) ? list.with(index, State.DROPPED) : list;
    }
    if (!list.equals(stored)) {
      tx.put(layout.context.keyspace().name(), layout.listKey, list.encode());
    }
    return list;
  }

  private boolean deleteListIfEmpty(Transaction tx) {
    boolean isEmpty = isEmpty(layout.context.reads(tx));
    if (isEmpty) {
      tx.delete(layout.context.keyspace().name(), layout.listKey);
    }
    return isEmpty;
  }
}
