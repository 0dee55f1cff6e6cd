package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.ExpirySearch;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadOnlyTransaction;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Executes each query on one state of a replica, and at one instant. Thread-safe. */
record StateReader(StorageEngine engine, Tables tables, PreparedTransactions transactions) {
  /** Has the read repeated after the next log entry, as if a key were locked. */
  private static final Reading OVERTAKEN = new Reading(CompoundQuery.LOCKED, 0, true);

  /** Reads as of {@code now} or the time of the last applied entry, whichever is later. */
  Reading read(Query query, long appliedTime, long now, Runnable checkDeadline) {
    if (query instanceof ReadOnlyTransaction transaction) {
      return transact(transaction, now, checkDeadline);
    }
    KeyspaceReader reader = tables.reader(query.keyspace());
    if (reader == null || !tables.hasExpiring()) {
      return new Reading(
          query.execute(reader, KeyspaceReader.NOTHING_EXPIRES, checkDeadline), 0, false);
    } else if (query.extent() == Query.Extent.KEY) {
      return readFrom(reader, query, appliedTime, now, checkDeadline);
    }
    // The engine may be ahead of appliedTime, and hold a write that depends on an expiry since.
    return engine.readConsistently(state -> {
      long stateTime = timeOf(state);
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
    return reading(query, response, latest[0], stateTime, locks);
  }

  private Reading transact(ReadOnlyTransaction query, long now, Runnable checkDeadline) {
    Sources sources = sourcesOf(query);
    return engine.readConsistently(state -> {
      if (sources.absent.stream().anyMatch(tables.open()::contains)) {
        return OVERTAKEN;
      }
      List<Held> locks = transactions.visible();
      AppliedRecord applied = AppliedRecord.read(state, tables.meta());
      long stateTime = applied.timestamp();
      long[] latest = {0};
      Map<Integer, KeyspaceReader> readers =
          sources.in(state, endMillis -> latest[0] = Math.max(latest[0], endMillis));
      Response response = query.executeOn(readers::get, Math.max(now, stateTime), checkDeadline);
      return reading(query, response, latest[0], stateTime, locks).at(applied.index());
    });
  }

  /** Implements {@link KeyspaceStateMachine#take}. */
  Reading take(SnapshotQuery.Take query, long now, Consumer<HeldSnapshot> owner) {
    Sources sources = sourcesOf(query);
    boolean hasExpiring = sources.readers.containsKey(ExpiryIndex.KEYSPACE);
    HeldSnapshot snapshot =
        new HeldSnapshot(
            engine, query.parts(), sources.readers::get, hasExpiring, this::timeOf, Long.MAX_VALUE);
    owner.accept(snapshot);
    if (sources.absent.stream().anyMatch(tables.open()::contains)) {
      return OVERTAKEN;
    }
    // The snapshot may later show any expiry up to its time.
    List<Held> locks = transactions.visible();
    long stateMillis = HybridLogicalClock.millis(snapshot.time());
    long nowMillis = HybridLogicalClock.millis(now);
    boolean missesExpiry =
        ExpirySearch.mayExpireBetween(
            sources.in(snapshot.state(), endMillis -> {}), stateMillis, nowMillis);
    long endMillis = missesExpiry ? nowMillis : stateMillis;
    return reading(
            query, Response.Done.INSTANCE, hasExpiring ? endMillis : 0, snapshot.time(), locks)
        .at(AppliedRecord.read(snapshot.state(), tables.meta()).index());
  }

  /**
   * The keyspaces of a query and the expiry index. An engine's snapshot cannot read a table that is
   * created later, so they are looked up first, and the read checks that the absent ones still are.
   */
  private record Sources(Map<Integer, KeyspaceReader> readers, List<Integer> absent) {
    Map<Integer, KeyspaceReader> in(StorageReader state, LongConsumer expired) {
      Map<Integer, KeyspaceReader> bound = new HashMap<>(readers);
      bound.replaceAll((number, reader) -> reader.in(state, Long.MAX_VALUE).reporting(expired));
      return bound;
    }
  }

  private Sources sourcesOf(CompoundQuery query) {
    Set<Integer> keyspaces = new HashSet<>(Set.of(ExpiryIndex.KEYSPACE));
    query.reads().forEach(read -> keyspaces.add(read.keyspace()));
    Sources sources = new Sources(new HashMap<>(), new ArrayList<>());
    for (int keyspace : keyspaces) {
      KeyspaceReader reader = tables.open().contains(keyspace) ? tables.reader(keyspace) : null;
      if (reader == null) {
        sources.absent.add(keyspace);
      } else {
        sources.readers.put(keyspace, reader);
      }
    }
    return sources;
  }

  private long timeOf(StorageReader state) {
    return AppliedRecord.read(state, tables.meta()).timestamp();
  }

  /** {@code endMillis} is the latest expiry that the response shows, or 0. */
  private static Reading reading(
      Query query, Response response, long endMillis, long stateTime, List<Held> locks) {
    return new Reading(
        response,
        endMillis > HybridLogicalClock.millis(stateTime) ? endMillis : 0,
        endMillis != 0 && locks.stream().anyMatch(lock -> lock.delaysExpiry(query, endMillis)));
  }
}
