package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.IndexMemory;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the node's files, and turns deletions into free memory and disk space when either is
 * short. Engines normally do that in response to writes, which a full node rejects. Not
 * thread-safe.
 */
final class SpaceReclaimer {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** The pause after a compaction, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 2;

  /** The engine statistic for free space that the engine keeps in its files for reuse. */
  private static final String REUSABLE = "reusable_bytes";

  private static final System.Logger LOG = System.getLogger(SpaceReclaimer.class.getName());

  private final GroupParts parts;
  private final PhysicalLog log;
  private final HostedGroups groups;

  /** The index of each group's last write at its last compaction. */
  private final Map<Long, Long> compacted = new HashMap<>();

  /** The last statistics of each group, which stand in while a snapshot replaces its engine. */
  private final Map<Long, EngineStatistics> sizes = new HashMap<>();

  SpaceReclaimer(GroupParts parts, PhysicalLog log, HostedGroups groups) {
    this.parts = parts;
    this.log = log;
    this.groups = groups;
  }

  /** Runs one step and returns the delay until the next. Blocks. */
  Duration step() {
    long began = parts.platform().clock().nanos();
    Map<Long, StorageEngine> engines = groups.engines();
    compacted.keySet().retainAll(engines.keySet());
    sizes.keySet().retainAll(engines.keySet());
    engines.forEach((group, engine) ->
        tryTo(() -> {
          reclaim(group, engine);
          sizes.put(group, engine.statistics());
        }));
    tryTo(this::recordSizes);
    return PERIOD.plusNanos(PAUSE_FACTOR * (parts.platform().clock().nanos() - began));
  }

  private void reclaim(long group, StorageEngine engine) {
    Fullness own = parts.admission().own();
    IndexMemory index = engine.indexMemory();
    if ((own != null && own.memory().isLow()) || index.peakBytes() >= index.limitBytes()) {
      // Deletes and overwrites take memory until the index has merged them, as a snapshot requires.
      engine.snapshot().close();
    }
    long written = groups.lastWrite(group);
    GroupReplica replica = groups.get(group);
    if (!parts.diskSpace().use().allows(Priority.BACKGROUND)
        && (replica == null || !replica.isPinned())
        && written != compacted.getOrDefault(group, -1L)) {
      engine.compact();
      compacted.put(group, written);
    }
  }

  private void recordSizes() {
    long stored = log.diskBytes();
    long reusable = 0;
    for (EngineStatistics size : sizes.values()) {
      stored += size.diskBytes();
      reusable += size.details().getOrDefault(REUSABLE, 0L);
    }
    parts.diskSpace().setStored(stored, reusable);
  }

  /** Runs a task that may fail because an engine closes, or a file disappears, meanwhile. */
  private static void tryTo(Runnable task) {
    try {
      task.run();
    } catch (KvException e) {
      LOG.log(System.Logger.Level.DEBUG, "reclaiming space failed and will be retried", e);
    }
  }
}
