package dev.quoin.kv.testkit.cost;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Work done by the client and all nodes together.
 *
 * @param allocatedBytes bytes allocated on the heap
 * @param engineWrites batches, puts and deletes passed to storage engines
 * @param logWrites records appended to the nodes' logs
 * @param peerMessages messages sent from one node to another
 */
record Cost(double allocatedBytes, double engineWrites, double logWrites, double peerMessages) {
  Cost minus(Cost other) {
    return new Cost(
        allocatedBytes - other.allocatedBytes,
        engineWrites - other.engineWrites,
        logWrites - other.logWrites,
        peerMessages - other.peerMessages);
  }

  Cost per(int operations) {
    return new Cost(
        allocatedBytes / operations,
        engineWrites / operations,
        logWrites / operations,
        peerMessages / operations);
  }

  /** Returns the median of each count. */
  static Cost median(List<Cost> samples) {
    return new Cost(
        median(samples, Cost::allocatedBytes),
        median(samples, Cost::engineWrites),
        median(samples, Cost::logWrites),
        median(samples, Cost::peerMessages));
  }

  private static double median(List<Cost> samples, ToDoubleFunction<Cost> count) {
    return samples.stream().mapToDouble(count).sorted().toArray()[samples.size() / 2];
  }
}
