package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.group.DiskRoom;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Turns deletions into free space while the disk is full. Engines compact when writes make it
 * worthwhile, and on a full disk no writes come. For one thread at a time.
 */
final class SpaceReclaimer {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** A compaction is followed by a pause of so many times its duration. */
  private static final int REST = 2;

  /** The statistic of an engine that reuses free space in its files instead of returning it. */
  private static final String REUSABLE = "reusable_bytes";

  private static final System.Logger LOG = System.getLogger(SpaceReclaimer.class.getName());

  private final DiskRoom room;
  private final HostedGroups groups;
  private final Clock clock;

  /** By group, the applied index at its last compaction. */
  private final Map<Long, Long> compacted = new HashMap<>();

  SpaceReclaimer(DiskRoom room, HostedGroups groups, Clock clock) {
    this.room = room;
    this.groups = groups;
    this.clock = clock;
  }

  /** Does a step, and returns when the next one is due. Blocks. */
  Duration step() {
    if (!room.isLow()) {
      room.setReusable(0);
      return PERIOD;
    }
    long began = clock.nanos();
    long reusable = 0;
    for (GroupReplica replica : groups.all()) {
      try {
        if (room.isShort() && markIfChanged(replica)) {
          replica.engine().compact();
        }
        reusable += replica.engine().statistics().details().getOrDefault(REUSABLE, 0L);
      } catch (KvException e) {
        compacted.remove(replica.member().group().id());
        LOG.log(System.Logger.Level.DEBUG, "space is reclaimed later", e);
      }
    }
    room.setReusable(reusable);
    return PERIOD.plusNanos(REST * (clock.nanos() - began));
  }

  /** Records a replica's applied index, and returns whether that differs from the last one. */
  private boolean markIfChanged(GroupReplica replica) {
    long applied = replica.replica().appliedIndex();
    Long before = compacted.put(replica.member().group().id(), applied);
    return before == null || before != applied;
  }
}
