package dev.quoin.kv.cluster.membership;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * The signs that this node or a peer has a wrong name, directory or list of founders. A conflict is
 * logged when it begins, and ends when it is no longer reported. Thread-safe.
 */
public final class Conflicts {
  /** Longer than the interval between two heartbeats or checks of an idle node. */
  static final Duration LIFETIME = Duration.ofSeconds(3);

  private static final System.Logger LOG = System.getLogger(Conflicts.class.getName());

  private record Report(String node, long nanos) {}

  private final Clock clock;

  @GuardedBy("this")
  private final Map<String, Report> byCause = new TreeMap<>();

  Conflicts(Clock clock) {
    this.clock = clock;
  }

  /** Reports a conflict that concerns {@code node}. The cause is a sentence for the operator. */
  public synchronized void report(String node, String cause) {
    expire();
    if (byCause.put(cause, new Report(node, clock.nanos())) == null) {
      LOG.log(System.Logger.Level.WARNING, cause);
    }
  }

  /** Returns the cause of a current conflict for each node that has one. */
  public synchronized Map<String, String> current() {
    expire();
    Map<String, String> byNode = new TreeMap<>();
    byCause.forEach((cause, report) -> byNode.put(report.node(), cause));
    return byNode;
  }

  @GuardedBy("this")
  private void expire() {
    long now = clock.nanos();
    byCause.values().removeIf(report -> now - report.nanos() >= LIFETIME.toNanos());
  }
}
