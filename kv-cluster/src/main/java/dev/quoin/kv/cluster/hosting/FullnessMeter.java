package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Fullness.Use;
import dev.quoin.kv.spi.storage.IndexMemory;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Measures how full this node is, for its admission and its heartbeats. Not thread-safe. */
final class FullnessMeter {
  private static final Duration PERIOD = Duration.ofMillis(100);

  private static final System.Logger LOG = System.getLogger(FullnessMeter.class.getName());

  private final String node;
  private final GroupParts parts;
  private final HostedGroups groups;
  private final IndexBudget budget;
  private final Alarm memoryAlarm = new Alarm("index memory");
  private final Alarm diskAlarm = new Alarm("disk");

  private long measuredAtNanos;

  FullnessMeter(String node, GroupParts parts, HostedGroups groups, IndexBudget budget) {
    this.node = node;
    this.parts = parts;
    this.groups = groups;
    this.budget = budget;
    this.measuredAtNanos = parts.platform().clock().nanos() - PERIOD.toNanos();
  }

  /** Takes a measurement, unless the last one is recent. May block on the disk. */
  void measureIfDue() {
    long now = parts.platform().clock().nanos();
    if (now - measuredAtNanos < PERIOD.toNanos()) {
      return;
    }
    measuredAtNanos = now;
    parts.diskSpace().refresh();
    Fullness fullness = new Fullness(measureMemory(), parts.diskSpace().use());
    parts.admission().report(node, fullness);
    memoryAlarm.update(fullness.memory(), fullness.memoryWarning(node));
    diskAlarm.update(fullness.disk(), fullness.diskWarning(node));
  }

  private Use measureMemory() {
    long peakBytes = 0;
    Map<Long, Use> fullIndexes = new HashMap<>();
    Map<Long, StorageEngine> engines = groups.engines();
    for (Map.Entry<Long, StorageEngine> engine : engines.entrySet()) {
      IndexMemory index = engine.getValue().indexMemory();
      peakBytes += index.peakBytes();
      if (index.peakBytes() >= index.limitBytes()) {
        fullIndexes.put(engine.getKey(), Use.ofMemory(index.peakBytes(), index.limitBytes()));
      }
    }
    parts.admission().setFullIndexes(fullIndexes);
    Use use = budget.measured(peakBytes);
    return peakBytes == 0 && !engines.isEmpty() ? Use.UNLIMITED : use;
  }

  /** Logs once when a resource runs low, once when it is full, and once when it has recovered. */
  private final class Alarm {
    /** Well below the warning, so that a use that hovers around it is logged only once. */
    private static final int RECOVERED_PERCENT = 70;

    private final String resource;
    private boolean wasLow;
    private boolean wasFull;

    Alarm(String resource) {
      this.resource = resource;
    }

    void update(Use use, @Nullable String warning) {
      if (warning != null && (!wasLow || (use.isFull() && !wasFull))) {
        LOG.log(System.Logger.Level.WARNING, warning);
        wasLow = true;
        wasFull = use.isFull();
      } else if (wasLow && use.percent() < RECOVERED_PERCENT) {
        LOG.log(
            System.Logger.Level.INFO,
            "the %s of node %s has room again (%s)".formatted(resource, node, use.describe()));
        wasLow = false;
        wasFull = false;
      }
    }
  }
}
