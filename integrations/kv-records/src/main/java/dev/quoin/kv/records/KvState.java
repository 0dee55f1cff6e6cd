package dev.quoin.kv.records;

import dev.quoin.kv.Kv;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What the record stores of one {@code Kv} share. An application may get a tenant's record store
 * for every call, so this state is kept for as long as the {@code Kv} lives. Thread-safe.
 *
 * <p>An instance is the value of a weak map whose key is its {@code Kv}. It must therefore not
 * refer to that {@code Kv}, even through a keyspace or a table, or neither would be collected.
 */
final class KvState {
  private static final Map<Kv, KvState> BY_KV = Collections.synchronizedMap(new WeakHashMap<>());

  final KnownLists lists = new KnownLists();

  /** The keyspaces that were found to have no capacity. */
  final Set<String> checkedKeyspaces = ConcurrentHashMap.newKeySet();

  /**
   * The dropped or undeclared indexes that were reported. One warning stands for all tenants of a
   * keyspace.
   */
  final Set<String> reportedIndexes = ConcurrentHashMap.newKeySet();

  /** Whether a {@link ClockMismatch} was reported. */
  final AtomicBoolean hasReportedClock = new AtomicBoolean();

  private KvState() {}

  /** Takes a process-wide lock, so a {@link StoreContext} keeps the result. */
  static KvState of(Kv kv) {
    return BY_KV.computeIfAbsent(kv, first -> new KvState());
  }
}
