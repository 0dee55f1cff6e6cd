package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.EventualDrill.POOL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Range deletes through a node that reaches only one of the two shards of an eventual pool. */
@Tag("simulation")
class EventualRangeFailureTest {
  private static final int KEYS = 40;

  private final ClusterDriver cluster =
      EventualDrill.start(
          SimulationOptions.defaults().nodes(4), 2, Seeds.next("a simulated cluster"));

  @AfterEach
  void close() {
    cluster.close();
  }

  private long shardsOn(String node) {
    var map = cluster.shardMap();
    return map.shards(map.keyspace(POOL), KeyRange.all()).stream()
        .filter(shard -> shard.replicas().contains(node))
        .count();
  }

  private String nodeWithOneShard() {
    return cluster.nodes().stream().filter(name -> shardsOn(name) == 1).findFirst().orElseThrow();
  }

  private Response deleteWithoutAClient(String node) {
    Request delete = new Request.DeleteRange(POOL, KeyRange.all());
    return cluster.await(cluster.node(node).call(delete, Duration.ofSeconds(5), same -> same));
  }

  private Keyspace throughIsolatedNode() {
    String node = nodeWithOneShard();
    Keyspace keyspace = EventualDrill.through(cluster, node);
    keyspace.delete(utf8("none"));
    cluster.cut(node);
    cluster.run(Duration.ofSeconds(3));
    return keyspace;
  }

  private void fill() {
    for (int i = 0; i < KEYS; i++) {
      cluster.client().keyspace(POOL).put(utf8("{" + i + "}"), utf8("value"));
    }
    cluster.run(Duration.ofSeconds(2));
  }

  @Test
  void isolatedNodeBeginsNoDeletion() {
    fill();
    Keyspace isolated = throughIsolatedNode();

    KvException failure =
        catchThrowableOfType(KvException.class, () -> isolated.deleteRange(KeyRange.all()));

    assertThat(failure.code()).isIn(ErrorCode.UNAVAILABLE, ErrorCode.DEADLINE_EXCEEDED);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    cluster.heal();
    cluster.run(Duration.ofMinutes(1));
    assertThat(cluster.client().keyspace(POOL).count(KeyRange.all())).isEqualTo(KEYS);
  }

  @Test
  void deletionOutlastsAShardThatRejectsItForAMoment() {
    fill();
    Keyspace isolated = throughIsolatedNode();
    cluster.after(500, cluster::heal);

    assertThat(isolated.deleteRange(KeyRange.all())).isEqualTo(KEYS);
  }

  @Test
  void nodeItselfReportsTheFailureAsInDoubt() {
    String node = nodeWithOneShard();
    throughIsolatedNode();

    KvException failure = catchThrowableOfType(KvException.class, () -> deleteWithoutAClient(node));

    assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
  }

  @Test
  void nodeAsksAShardAgainThatRejectsItsPartForAMoment() {
    String node = nodeWithOneShard();
    throughIsolatedNode();
    cluster.after(100, cluster::heal);

    assertThat(deleteWithoutAClient(node)).isEqualTo(new Response.Removed(0, false));
  }

  @Test
  void clientGoesOnToANodeThatReachesAllShards() {
    fill();
    throughIsolatedNode();

    long deleted = 0;
    for (int i = 0; i < 2 * cluster.nodes().size(); i++) {
      deleted += cluster.client().keyspace(POOL).deleteRange(KeyRange.all());
    }

    assertThat(deleted).isEqualTo(KEYS);
  }
}
