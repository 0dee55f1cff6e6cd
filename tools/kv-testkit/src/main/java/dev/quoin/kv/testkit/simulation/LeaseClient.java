package dev.quoin.kv.testkit.simulation;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Writes entries under leases. They must exist while their lease is valid, and end with it. */
final class LeaseClient extends ClientLoop {
  private static final String KEYSPACE = "leased";

  /** Each start gives a node another skew, and a store cannot detect a jump while it is stopped. */
  private static final Duration MAX_JUMP = Duration.ofMillis(2 * SimulatedProcess.MAX_SKEW_MILLIS);

  private final Duration time = MAX_JUMP.plusMillis(random.nextInt(2_000, 6_000));

  LeaseClient(VirtualCluster cluster, Scenario scenario) {
    super("lease", cluster, scenario);
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    List<Bytes> keys = List.of(utf8(id + "-a"), utf8(id + "-b"));
    boolean isHealed = hasEnded();
    try (Lease lease = kv.lease(time)) {
      Bytes value = value(id);
      keys.forEach(key -> lease.put(KEYSPACE, key, value));
      // Some rounds outlast the lease's time, and so depend on its renewals.
      cluster.run(random.nextInt(5) == 0 ? time : Duration.ofMillis(random.nextInt(200)));
      for (Bytes key : keys) {
        Bytes found = valueOf(kv.keyspace(KEYSPACE).get(key));
        if (lease.remaining().compareTo(MAX_JUMP) > 0) {
          expect(key + " under a valid lease", found, value);
        }
      }
    }
    if (isHealed) {
      expect("the entries of a closed lease", kv.keyspace(KEYSPACE).getAll(keys), Map.of());
    }
  }

  @Override
  void check() {
    awaitContents("the entries of closed leases to disappear", KEYSPACE, Map::isEmpty);
  }
}
