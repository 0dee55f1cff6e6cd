package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.IndexList.State;
import java.util.List;

/**
 * Deletes a table in steps, after any of which the process may die.
 *
 * <p>It first marks all indexes as dropped, so that no lookup relies on their remaining entries. It
 * deletes the list of indexes last, and only together with a check that nothing else remains,
 * because the next write takes a table without a list for empty.
 */
record TableDrop(TableLayout<?, ?> schema) {
  private static final int MAX_ROUNDS = 20;

  void run() {
    StoreContext storage = schema.storage;
    // A transaction would create a keyspace that does not exist.
    if (storage.source().get(schema.listKey) == null && isEmpty(storage.source())) {
      return;
    }
    for (int round = 0; round < MAX_ROUNDS; round++) {
      storage.kv().inTransaction(this::markIndexes);
      ranges().forEach(storage::deleteRange);
      if (storage.kv().transact(this::deleteListIfEmpty)) {
        return;
      }
    }
    throw new KvException(
        ErrorCode.CONFLICT,
        Outcome.PARTIAL,
        schema + " is still being written; stop its writers, and drop it again");
  }

  private List<KeyRange> ranges() {
    return List.of(Keys.under(schema.rows), schema.indexKeys());
  }

  private boolean isEmpty(RecordReads source) {
    return ranges().stream().allMatch(range -> source.firstKey(range) == null);
  }

  private void markIndexes(Transaction tx) {
    IndexList stored = schema.parseUndeclared(schema.storage.source(tx).get(schema.listKey));
    IndexList list = stored;
    for (IndexId index : stored.items().keySet()) {
      list = list.with(index, State.DROPPED);
    }
    if (!list.equals(stored)) {
      tx.put(schema.storage.keyspace().name(), schema.listKey, list.encode());
    }
  }

  private boolean deleteListIfEmpty(Transaction tx) {
    boolean isEmpty = isEmpty(schema.storage.source(tx));
    if (isEmpty) {
      tx.delete(schema.storage.keyspace().name(), schema.listKey);
    }
    return isEmpty;
  }
}
