package dev.quoin.kv.testkit.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static dev.quoin.kv.testkit.simulation.ClusterOperations.POOL;
import static dev.quoin.kv.testkit.simulation.ClusterOperations.call;
import static dev.quoin.kv.testkit.simulation.ClusterOperations.fill;
import static dev.quoin.kv.testkit.simulation.ClusterOperations.split;
import static dev.quoin.kv.testkit.simulation.ClusterOperations.start;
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
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CapacityTest {
  private static long count(VirtualCluster cluster, Keyspace keyspace) {
    cluster.run(Duration.ofSeconds(4));
    return keyspace.count(KeyRange.all());
  }

  @Test
  void shardsShareACapacityThroughRestartsAndASplit() {
    try (VirtualCluster cluster = start(3, 2)) {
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
    try (VirtualCluster cluster = start(3, 3)) {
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

  @Test
  void eventualPoolAndTheKeyspaceOfLocksRefuseACapacity() {
    try (VirtualCluster cluster = start(3, 1)) {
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
