package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class PartialSessionsTest {
  private static final int KEYS = 60;

  @Test
  void rangeDeletionCountsEveryEntryAfterAnEarlierOneFailedDuringAShardOutage() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(5).shards(6), Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      for (int i = 0; i < KEYS; i++) {
        keyspace.put(utf8("k" + i), Bytes.EMPTY);
      }
      List<String> majority =
          cluster.shardMap().pools().get("default").shards().get(0).replicas().subList(0, 2);
      majority.forEach(cluster::kill);
      cluster.run(Duration.ofSeconds(3));

      assertThatThrownBy(
              () -> keyspace.withTimeout(Duration.ofSeconds(3)).deleteRange(KeyRange.all()))
          .isInstanceOf(KvException.class);
      majority.forEach(cluster::restart);
      cluster.run(Duration.ofSeconds(3));

      assertThat(keyspace.deleteRange(KeyRange.all())).isEqualTo(KEYS);
    }
  }

  @Test
  void rangeDeletionSucceedsAfterItsKeyspaceHasMovedToOneShardOfANewPool() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(2), Seeds.next("a simulated cluster"))) {
      cluster.createKeyspace("pages", "default", RouteRule.whole());
      Kv longLived = cluster.client();
      assertThat(longLived.keyspace("pages").deleteRange(KeyRange.all())).isZero();
      cluster.setUp(new Request.DropKeyspace("pages"));
      cluster.setUp(new Request.CreatePool("later", PoolMode.RAFT, 1, ""));
      cluster.createKeyspace("pages", "later", RouteRule.single());
      cluster.client().keyspace("pages").put(utf8("k"), Bytes.EMPTY);

      assertThat(longLived.keyspace("pages").deleteRange(KeyRange.all())).isOne();
    }
  }

  @Test
  void writeIsRejectedAfterItsSessionIsIdleForOverAnHour() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(1).shards(1), Seeds.next("a simulated cluster"))) {
      cluster.await(cluster.call(new Request.OpenSession(7), UnaryOperator.identity()));

      cluster.run(Duration.ofMinutes(67));

      Request put = new Request.Put(Kv.DEFAULT_KEYSPACE, utf8("k"), Bytes.EMPTY, PutOptions.ALWAYS);
      assertThatThrownBy(
              () -> cluster.await(cluster.call(put, context -> context.withSession(7, 1, 0))))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.SESSION_EXPIRED));
    }
  }

  /** The first copy may still arrive, and must not revive a session that a second copy opened. */
  @Test
  void openSessionRequestToAPausedLeaderFailsInsteadOfBeingResentToTheNextLeader() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(1), Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(3));
      String leader = cluster.shardMap().pools().get("default").shards().get(0).leader();
      cluster.pause(leader);

      var opening =
          cluster
              .node("n1".equals(leader) ? "n2" : "n1")
              .call(new Request.OpenSession(7), Duration.ofSeconds(10), UnaryOperator.identity());

      assertThatThrownBy(() -> cluster.await(opening))
          .isInstanceOfSatisfying(
              KvException.class,
              e ->
                  assertThat(e)
                      .returns(ErrorCode.UNAVAILABLE, KvException::code)
                      .returns(Outcome.IN_DOUBT, KvException::outcome));
    }
  }
}
