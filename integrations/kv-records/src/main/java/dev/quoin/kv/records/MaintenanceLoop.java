package dev.quoin.kv.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The one thread that maintains the indexes of a store, in turns of one step. A deployment may add
 * an index for thousands of tenants at once, and an application may create many objects for one
 * table. The thread ends when no work is left.
 */
record MaintenanceLoop(Kv kv, Platform platform) {
  private record Target(String keyspace, Bytes entries) {}

  /** The work of each running loop. */
  @GuardedBy("itself")
  private static final Map<MaintenanceLoop, Map<Target, IndexMaintenance>> WORK = new HashMap<>();

  /** Maintains an index in the background until it is ready, unless that is already happening. */
  static IndexMaintenance add(Indexer<?> indexer) {
    StoreContext context = indexer.layout.context;
    MaintenanceLoop loop = new MaintenanceLoop(context.kv(), context.platform());
    synchronized (WORK) {
      return WORK.computeIfAbsent(loop, absent -> loop.start(context))
          .computeIfAbsent(
              new Target(context.keyspace().name(), indexer.entries),
              absent -> new IndexMaintenance(indexer));
    }
  }

  /** Returns the background work on an index, if there is any. */
  static Optional<IndexMaintenance> find(Indexer<?> indexer) {
    StoreContext context = indexer.layout.context;
    synchronized (WORK) {
      return Optional.ofNullable(WORK.get(new MaintenanceLoop(context.kv(), context.platform())))
          .map(work -> work.get(new Target(context.keyspace().name(), indexer.entries)));
    }
  }

  private Map<Target, IndexMaintenance> start(StoreContext context) {
    Map<Target, IndexMaintenance> work = new LinkedHashMap<>();
    if (!context.isEmbedded()) {
      // A real thread would break a simulation. An embedded store's clock does no harm here.
      ClockMismatch.warnOnce(context);
    }
    platform.scheduler().executeBlocking(() -> run(context, work.values()));
    return work;
  }

  private void run(StoreContext context, Collection<IndexMaintenance> work) {
    try {
      for (List<IndexMaintenance> due = due(work); due != null; due = due(work)) {
        if (due.isEmpty()) {
          context.sleep(IndexMaintenance.MIN_PAUSE);
        }
        for (IndexMaintenance each : due) {
          each.step();
        }
      }
    } catch (InterruptedException e) {
      abandon();
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      abandon();
      throw e;
    }
  }

  /** Returns null if the loop has ended. */
  private @Nullable List<IndexMaintenance> due(Collection<IndexMaintenance> work) {
    synchronized (WORK) {
      work.removeIf(IndexMaintenance::isOver);
      if (work.isEmpty()) {
        abandon();
        return null;
      }
      return work.stream().filter(IndexMaintenance::isDue).toList();
    }
  }

  /** Lets the next call that finds an index incomplete start a new loop. */
  private void abandon() {
    synchronized (WORK) {
      WORK.remove(this);
    }
  }
}
