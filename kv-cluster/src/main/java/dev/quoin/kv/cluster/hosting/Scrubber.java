package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.shard.eventual.EventualReplica;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.state.Scrub;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads this node's replicas in the background, one after another, so that damage is found and
 * repaired while the other copies are still intact. It also compares the replicas of the shards
 * that this node leads. Only {@link #findings} is thread-safe.
 *
 * <p>Damage in an eventual replica makes it recompute its digest, so that anti-entropy fetches the
 * entries again. If the next pass still finds damage, the replica is rebuilt.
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
  private final EventualGroups eventual;
  private final Comparisons comparisons;
  private final Clock clock;
  private final Map<Long, String> findings = new ConcurrentSkipListMap<>();

  private boolean hasStarted;
  private long roundBeganNanos;

  /** The last group that this round has finished, and the pass over the one after it. */
  private long finished = NO_GROUP;

  private long current = NO_GROUP;
  private Scrub scrub = new Scrub();
  private @Nullable KvException damageBefore;

  /** The comparison that follows the pass over the current group, once it has begun. */
  private @Nullable CompletableFuture<Verdict> comparison;

  Scrubber(HostedGroups groups, EventualGroups eventual, Comparisons comparisons, Clock clock) {
    this.groups = groups;
    this.eventual = eventual;
    this.comparisons = comparisons;
    this.clock = clock;
  }

  /** Returns what the latest passes have found and no rebuild repairs, as sentences by group. */
  Map<Long, String> findings() {
    return Collections.unmodifiableMap(findings);
  }

  /** Runs one step and returns the delay until the next. Blocks. */
  Duration step() {
    if (!hasStarted) {
      hasStarted = true;
      return FIRST_DELAY;
    }
    long began = clock.nanos();
    roundBeganNanos = current == NO_GROUP ? began : roundBeganNanos;
    Set<Long> hosted = groups.engines().keySet();
    findings.keySet().retainAll(hosted);
    for (long group : hosted) {
      if (group > finished) {
        GroupReplica replica = groups.get(group);
        if (group != current) {
          current = group;
          scrub = new Scrub();
          comparison = null;
          damageBefore = replica == null ? null : replica.replica().damage().cause();
        }
        finished = (replica == null ? stepEventual() : step(replica)) ? group : finished;
        return pause(MIN_STEP_PAUSE, STEP_PAUSE_FACTOR * (clock.nanos() - began));
      }
    }
    finished = NO_GROUP;
    current = NO_GROUP;
    // Only another pass ends a finding.
    return pause(
        MIN_ROUND_PAUSE, findings.isEmpty() ? ROUND_PAUSE_FACTOR * (began - roundBeganNanos) : 0);
  }

  /** Returns whether the pass over a Raft replica and its comparison are complete. */
  private boolean step(GroupReplica replica) {
    if (comparison == null) {
      if (!isComplete(replica)) {
        return false;
      } else if (!replica.member().leads()) {
        findings.remove(current);
        return true;
      }
      comparison = comparisons.compare(current, MIN_STEP_PAUSE, bytes -> {});
    }
    Verdict verdict = comparison.getNow(null);
    if (verdict != null && verdict.kind() == Verdict.Kind.UNDECIDED) {
      findings.put(current, verdict.detail());
    } else if (verdict != null && verdict.kind() != Verdict.Kind.INCOMPLETE) {
      findings.remove(current);
    }
    return verdict != null;
  }

  /** Returns whether the pass over an eventual replica is complete. */
  private boolean stepEventual() {
    for (EventualReplica replica : eventual.all()) {
      if (replica.group() == current) {
        return step(replica);
      }
    }
    return true;
  }

  private boolean step(EventualReplica replica) {
    try {
      boolean isComplete = replica.store().scrub(scrub);
      if (isComplete) {
        findings.remove(current);
        replica.forgetDamage();
      }
      return isComplete;
    } catch (KvException e) {
      // Any other failure means that the replica is being closed.
      if (TableReader.isUnreadable(e)) {
        String finding =
            "the replica of eventual group %s on node %s has damaged entries, and fetches them from the other replicas"
                .formatted(current, replica.member().name());
        LOG.log(System.Logger.Level.WARNING, finding, e);
        if (findings.put(current, finding) == null) {
          replica.rebuildDigest();
        } else {
          replica.record(e);
        }
      }
      return true;
    }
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
