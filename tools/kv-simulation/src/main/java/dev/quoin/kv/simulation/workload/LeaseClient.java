package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Lease;
import dev.quoin.kv.testkit.simulation.internal.CallDeadlines;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Renewals;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Writes entries under leases. They must exist while their lease is valid, and end with it. */
final class LeaseClient extends ClientLoop {
  private static final String KEYSPACE = "leased";

  LeaseClient(ClusterDriver cluster, Mix mix) {
    super("lease", cluster, mix);
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    List<Bytes> keys = List.of(utf8(id + "-a"), utf8(id + "-b"));
    boolean isHealed = hasEnded() || mix.isOrdinary();
    Duration time = Duration.ofMillis(isHealed ? 6_000 : random.nextInt(100, 6_000));
    Renewals renewals = new Renewals(cluster, kv);
    Lease lease = renewals.lease(time);
    CallDeadlines deadlines = cluster.world().deadlines();
    try {
      Bytes value = value(id);
      for (Bytes key : keys) {
        deadlines.run(
            "a leased put",
            mix.timeout().plus(LockClient.CLEANUP_WAIT),
            () -> lease.put(KEYSPACE, key, value));
      }
      if (!isHealed && random.nextInt(5) == 0) {
        renewals.stop();
        while (lease.isValid()) {
          checkEntries(lease, keys, value);
          cluster.run(lease.remaining().dividedBy(2));
        }
      } else {
        // Some rounds outlast the lease's time, and so depend on its renewals.
        cluster.run(random.nextInt(5) == 0 ? time : Duration.ofMillis(random.nextInt(200)));
        checkEntries(lease, keys, value);
      }

    } finally {
      deadlines.run("close", mix.timeout(), lease::close);
    }
    if (isHealed) {
      expect("the entries of a closed lease", kv.keyspace(KEYSPACE).getAll(keys), Map.of());
    }
  }

  private void checkEntries(Lease lease, List<Bytes> keys, Bytes value) {
    for (Bytes key : keys) {
      Bytes found = valueOf(kv.keyspace(KEYSPACE).get(key));
      if (lease.isValid()) {
        expect(key + " under a valid lease", found, value);
      }
    }
  }

  @Override
  void check() {
    awaitContents("the entries of closed leases to disappear", KEYSPACE, Map::isEmpty);
  }
}
