package dev.quoin.kv.testkit.cost;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Work done by the client and all nodes together.
 *
 * @param allocatedBytes bytes allocated on the heap
 * @param engineWrites batches, puts and deletes passed to storage engines
 * @param logWrites writes to the nodes' logs; the records buffered before a sync count as one
 * @param syncs syncs of an engine or a log, and engine writes with durability SYNC
 * @param peerMessages messages sent from one node to another
 */
record Cost(
    double allocatedBytes,
    double engineWrites,
    double logWrites,
    double syncs,
    double peerMessages) {
  Cost minus(Cost other) {
    return new Cost(
        allocatedBytes - other.allocatedBytes,
        engineWrites - other.engineWrites,
        logWrites - other.logWrites,
        syncs - other.syncs,
        peerMessages - other.peerMessages);
  }

  Cost plusBytes(long bytes) {
    return new Cost(allocatedBytes + bytes, engineWrites, logWrites, syncs, peerMessages);
  }

  Cost per(int operations) {
    return new Cost(
        allocatedBytes / operations,
        engineWrites / operations,
        logWrites / operations,
        syncs / operations,
        peerMessages / operations);
  }

  /** Returns the median of each count. */
  static Cost median(List<Cost> samples) {
    return new Cost(
        median(samples, Cost::allocatedBytes),
        median(samples, Cost::engineWrites),
        median(samples, Cost::logWrites),
        median(samples, Cost::syncs),
        median(samples, Cost::peerMessages));
  }

  private static double median(List<Cost> samples, ToDoubleFunction<Cost> count) {
    return samples.stream().mapToDouble(count).sorted().toArray()[samples.size() / 2];
  }
}
