package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.ClusterOperations.POOL;
import static dev.quoin.kv.simulation.ClusterOperations.call;
import static dev.quoin.kv.simulation.ClusterOperations.fill;
import static dev.quoin.kv.simulation.ClusterOperations.split;
import static dev.quoin.kv.simulation.ClusterOperations.start;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class CapacityTest {
  /** How often a test repeats a race, because a node's catalog is out of date only briefly. */
  private static final int ROUNDS = 6;

  private static final int SHARDS = 4;
  private static final int KEYS = 16;

  private static long count(ClusterDriver cluster, Keyspace keyspace) {
    cluster.run(Duration.ofSeconds(4));
    return keyspace.count(KeyRange.all());
  }

  @Test
  void shardsShareACapacityThroughRestartsAndASplit() {
    try (ClusterDriver cluster = start(3, 2)) {
      Kv kv = cluster.client();
      call(cluster, new Request.CreateKeyspace("cache", POOL, RouteRule.whole()));
      Keyspace cache = kv.keyspace("cache");
      Keyspace ordinary = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      fill(ordinary, 50);
      kv.setCapacity("cache", Capacity.ofEntries(39));
      fill(cache, 150);
      assertThat(count(cluster, cache)).as("two shares, rounded up").isEqualTo(40);
      assertThat(cache.get(utf8("key-0"))).isEmpty();
      assertThat(cache.get(utf8("key-149"))).isPresent();

      cluster.nodes().forEach(cluster::kill);
      cluster.nodes().forEach(cluster::restart);
      cluster.until("the cluster to settle", cluster::isSettled);
      assertThat(kv.capacity("cache")).isEqualTo(Capacity.ofEntries(39));
      fill(cache, 100);
      assertThat(count(cluster, cache)).isEqualTo(40);

      split(cluster);
      fill(cache, 150);
      assertThat(count(cluster, cache)).as("four shares").isEqualTo(40);

      kv.setCapacity("cache", Capacity.UNLIMITED);
      fill(cache, 150);
      assertThat(count(cluster, cache)).isEqualTo(150);
      assertThat(count(cluster, ordinary)).isEqualTo(50);
    }
  }

  @Test
  void keyspaceInOneShardGetsItsWholeCapacityAndKeepsTheEntriesOfLeases() {
    try (ClusterDriver cluster = start(3, 3)) {
      Kv kv = cluster.client();
      kv.setCapacity("cache", Capacity.ofBytes(10L * "key-99value-99".length()));
      Keyspace cache = kv.keyspace("cache");
      try (Lease lease = kv.lease(Duration.ofHours(1))) {
        lease.put("cache", utf8("owned"), utf8("x"));
        fill(cache, 60);
        assertThat(count(cluster, cache)).isEqualTo(11);
        assertThat(cache.get(utf8("owned"))).isPresent();
      }

      call(cluster, new Request.DropKeyspace("cache"));
      assertThat(cluster.catalog().capacities()).isEmpty();
      fill(cache, 20);
      assertThat(count(cluster, cache)).isEqualTo(20);
    }
  }

  /** A node starts from its saved copy of the catalog, which may still have the capacity. */
  @Test
  void removedCapacityEvictsNothingAfterAPowerLoss() throws IOException {
    try (ClusterDriver cluster = start(3, SHARDS)) {
      cluster.createKeyspace("cache", POOL, RouteRule.whole());
      Kv kv = cluster.client();
      Keyspace cache = kv.keyspace("cache");
      for (int round = 0; round < ROUNDS; round++) {
        kv.setCapacity("cache", Capacity.ofEntries(SHARDS));
        putAtOnce(cluster, cache);
        assertThat(count(cluster, cache)).isEqualTo(SHARDS);
        byte[] bounded = cluster.node("n1").copyDisk().readAll(catalogFile("n1"));

        kv.setCapacity("cache", Capacity.UNLIMITED);
        putAtOnce(cluster, cache);
        for (String node : cluster.nodes()) {
          cluster.losePower(node);
          // Nodes save the copy in the background. This is the disk of one that had not done so
          // yet.
          CrashableFiles disk = cluster.node(node).copyDisk();
          disk.replace(catalogFile(node), bounded);
          cluster.node(node).useDisk(disk);
        }
        cluster.nodes().forEach(cluster::restart);
        // Slow disks widen the gap between a shard's election and the catalog's first commit.
        cluster
            .nodes()
            .forEach(node -> cluster.node(node).slowSyncs(Duration.ofMillis(40).toNanos()));
        cluster.until("the shards to serve", cluster::isServing);

        assertThat(count(cluster, cache)).as("round %s", round).isEqualTo(KEYS);
      }
    }
  }

  /** A shard's leader that cannot reach the catalog's leader learns of a change late. */
  @Test
  void raisedCapacityAppliesAtOnceDespiteACutLink() {
    try (ClusterDriver cluster = start(3, SHARDS)) {
      cluster.createKeyspace("cache", POOL, RouteRule.whole());
      cluster.run(Duration.ofSeconds(10));
      String leader = BackupDrill.leader(cluster);
      cluster.cutLink(leader, leader.equals("n1") ? "n2" : "n1");
      cluster.run(Duration.ofSeconds(3));
      Kv operator = cluster.connect(Set.of(leader));
      Keyspace cache = cluster.client().keyspace("cache");
      putAtOnce(cluster, cache);
      for (int round = 0; round < ROUNDS; round++) {
        operator.setCapacity("cache", Capacity.ofEntries(SHARDS));
        assertThat(count(cluster, cache)).isEqualTo(SHARDS);

        operator.setCapacity("cache", Capacity.ofEntries(1000));
        putAtOnce(cluster, cache);

        assertThat(count(cluster, cache)).as("round %s", round).isEqualTo(KEYS);
      }
    }
  }

  private static Path catalogFile(String node) {
    return Path.of("/" + node, "catalog").toAbsolutePath();
  }

  private static void putAtOnce(ClusterDriver cluster, Keyspace keyspace) {
    IntStream.range(0, KEYS)
        .mapToObj(i -> keyspace.async().put(utf8("key-" + i), utf8("value")))
        .toList()
        .forEach(cluster::await);
  }

  @Test
  void eventualPoolAndTheKeyspaceOfLocksRefuseACapacity() {
    try (ClusterDriver cluster = start(3, 1)) {
      call(cluster, new Request.CreatePool("fast", PoolMode.EVENTUAL, 1, ""));
      call(cluster, new Request.CreateKeyspace("cache", "fast", RouteRule.whole()));
      Kv kv = cluster.client();
      Capacity one = Capacity.ofEntries(1);
      assertFails(ErrorCode.UNSUPPORTED, () -> kv.setCapacity("cache", one), "eventual pool fast");
      assertFails(ErrorCode.INVALID_ARGUMENT, () -> kv.setCapacity("locks", one), "locks");
      assertThat(kv.capacity("cache")).isEqualTo(Capacity.UNLIMITED);
    }
  }
}
