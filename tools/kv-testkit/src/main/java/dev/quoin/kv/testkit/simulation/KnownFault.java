package dev.quoin.kv.testkit.simulation;

import java.util.List;

/**
 * Faults of the product that {@link OrdinaryService} finds, and that are not fixed yet. It looks
 * for them only with {@code -Dquoin.simulation.checks=all}. The fix of a fault removes its
 * constant.
 */
enum KnownFault {
  /** Quorum reads of a deleted key keep an eventual shard from purging its other tombstones. */
  QUORUM_READ_STOPS_PURGE;

  private static final String PROPERTY = "quoin.simulation.checks";

  /** Returns the faults that a run looks for. */
  static List<KnownFault> sought() {
    String checks = System.getProperty(PROPERTY);
    if (checks != null && !checks.equals("all")) {
      throw new IllegalArgumentException("%s: %s (expected: all)".formatted(PROPERTY, checks));
    }
    return checks == null ? List.of() : List.of(values());
  }
}
