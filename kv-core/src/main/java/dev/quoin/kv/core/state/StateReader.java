package dev.quoin.kv.core.state;

import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.List;

/** Executes each query on one state of a replica, and at one instant. Thread-safe. */
record StateReader(StorageEngine engine, Tables tables, PreparedTransactions transactions) {
  /** Reads as of {@code now} or the time of the last applied entry, whichever is later. */
  Reading read(Query query, long appliedTime, long now, Runnable checkDeadline) {
    KeyspaceReader reader = tables.reader(query.keyspace());
    if (reader == null || !tables.hasExpiring()) {
      return new Reading(
          query.execute(reader, KeyspaceReader.NOTHING_EXPIRES, checkDeadline), 0, false);
    } else if (query.extent() == Query.Extent.KEY) {
      return readFrom(reader, query, appliedTime, now, checkDeadline);
    }
    // The engine may be ahead of appliedTime, and hold a write that depends on an expiry since.
    return engine.readConsistently(
        state -> {
          long stateTime = AppliedRecord.read(state, tables.meta()).timestamp();
          return readFrom(reader.in(state, Long.MAX_VALUE), query, stateTime, now, checkDeadline);
        });
  }

  private Reading readFrom(
      KeyspaceReader reader, Query query, long stateTime, long now, Runnable checkDeadline) {
    List<Held> locks = transactions.visible();
    long[] latest = {0};
    Response response =
        query.execute(
            reader.reporting(endMillis -> latest[0] = Math.max(latest[0], endMillis)),
            Math.max(now, stateTime),
            checkDeadline);
    long endMillis = latest[0];
    return new Reading(
        response,
        endMillis > HybridLogicalClock.millis(stateTime) ? endMillis : 0,
        endMillis != 0 && locks.stream().anyMatch(lock -> lock.delaysExpiry(query, endMillis)));
  }
}
