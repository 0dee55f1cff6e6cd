package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.group.DiskSpace;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Compacts the engines while the disk is full, so that deletions free space. Engines normally
 * compact in response to writes, which a full disk prevents. Not thread-safe.
 */
final class SpaceReclaimer {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** The pause after a compaction, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 2;

  /** The engine statistic for free space that the engine keeps in its files for reuse. */
  private static final String REUSABLE = "reusable_bytes";

  private static final System.Logger LOG = System.getLogger(SpaceReclaimer.class.getName());

  private final DiskSpace diskSpace;
  private final HostedGroups groups;
  private final Clock clock;

  /** The applied index of each group at its last compaction. */
  private final Map<Long, Long> compacted = new HashMap<>();

  SpaceReclaimer(DiskSpace diskSpace, HostedGroups groups, Clock clock) {
    this.diskSpace = diskSpace;
    this.groups = groups;
    this.clock = clock;
  }

  /** Runs one step and returns the delay until the next. Blocks. */
  Duration step() {
    if (!diskSpace.isLow()) {
      diskSpace.setReusable(0);
      return PERIOD;
    }
    long began = clock.nanos();
    long reusable = 0;
    for (GroupReplica replica : groups.all()) {
      try {
        if (diskSpace.isFull() && markIfChanged(replica)) {
          replica.engine().compact();
        }
        reusable += replica.engine().statistics().details().getOrDefault(REUSABLE, 0L);
      } catch (KvException e) {
        compacted.remove(replica.member().group().id());
        LOG.log(System.Logger.Level.DEBUG, "reclaiming disk space failed and will be retried", e);
      }
    }
    diskSpace.setReusable(reusable);
    return PERIOD.plusNanos(PAUSE_FACTOR * (clock.nanos() - began));
  }

  /** Records a replica's applied index and returns whether it has changed since the last call. */
  private boolean markIfChanged(GroupReplica replica) {
    long applied = replica.replica().appliedIndex();
    Long before = compacted.put(replica.member().group().id(), applied);
    return before == null || before != applied;
  }
}
