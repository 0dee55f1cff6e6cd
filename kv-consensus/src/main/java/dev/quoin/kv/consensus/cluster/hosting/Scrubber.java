package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.core.state.Scrub;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Reads this node's Raft replicas in the background, one after another, so that damage is found and
 * repaired while the other copies are still intact. Not thread-safe.
 */
final class Scrubber {
  private static final Duration FIRST_DELAY = Duration.ofSeconds(10);
  private static final Duration MIN_STEP_PAUSE = Duration.ofSeconds(1);
  private static final Duration MIN_ROUND_PAUSE = Duration.ofMinutes(1);

  /** The pause after a step, as a multiple of its duration. This limits it to 2% of one CPU. */
  private static final int STEP_PAUSE_FACTOR = 50;

  /** The pause after all replicas, as a multiple of their time. This spares the page cache. */
  private static final int ROUND_PAUSE_FACTOR = 5;

  private static final long NO_GROUP = -1;

  private static final System.Logger LOG = System.getLogger(Scrubber.class.getName());

  private final HostedGroups groups;
  private final Clock clock;

  private boolean hasStarted;
  private long roundBeganNanos;

  /** The last group that this round has finished, and the pass over the one after it. */
  private long finished = NO_GROUP;

  private long current = NO_GROUP;
  private Scrub scrub = new Scrub();
  private @Nullable KvException damageBefore;

  Scrubber(HostedGroups groups, Clock clock) {
    this.groups = groups;
    this.clock = clock;
  }

  /** Runs one step and returns the delay until the next. Blocks. */
  Duration step() {
    if (!hasStarted) {
      hasStarted = true;
      return FIRST_DELAY;
    }
    long began = clock.nanos();
    roundBeganNanos = current == NO_GROUP ? began : roundBeganNanos;
    for (GroupReplica replica : groups.all()) {
      long group = replica.member().group().id();
      if (group > finished) {
        if (group != current) {
          current = group;
          scrub = new Scrub();
          damageBefore = replica.replica().damage().cause();
        }
        finished = isComplete(replica) ? group : finished;
        return pause(MIN_STEP_PAUSE, STEP_PAUSE_FACTOR * (clock.nanos() - began));
      }
    }
    finished = NO_GROUP;
    current = NO_GROUP;
    return pause(MIN_ROUND_PAUSE, ROUND_PAUSE_FACTOR * (began - roundBeganNanos));
  }

  private boolean isComplete(GroupReplica replica) {
    try {
      boolean isComplete = replica.replica().read(machine -> machine.scrub(scrub));
      if (isComplete && damageBefore != null) {
        replica.replica().damage().forgetIfUnchanged(damageBefore);
      }
      return isComplete;
    } catch (KvException e) {
      // The replica records damage itself. Otherwise it is being closed or replaced.
      LOG.log(System.Logger.Level.DEBUG, "the scrub of group " + current + " has ended early", e);
      return true;
    }
  }

  private static Duration pause(Duration min, long nanos) {
    return Duration.ofNanos(Math.max(min.toNanos(), nanos));
  }
}
