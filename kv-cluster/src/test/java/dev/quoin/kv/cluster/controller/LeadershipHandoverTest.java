package dev.quoin.kv.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.controller.LeadershipHandover.LogPositions;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.NodeIdentity;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeadershipHandoverTest {
  private static final NodeId B = new NodeId("b#1");
  private static final NodeId C = new NodeId("c#1").joined(9);
  private final Map<String, NodeHeartbeat> present = new TreeMap<>();

  private void heartbeat(String node, int incarnation, boolean leaving, int leads) {
    Map<Long, Integer> led = new TreeMap<>();
    for (long group = 1; group <= leads; group++) {
      led.put(group, 1);
    }
    NodeIdentity identity = NodeIdentity.fresh(node, 7).asJoiner("c").incarnation(incarnation);
    Endpoint endpoint = new Endpoint("localhost", 1);
    present.put(
        node,
        new NodeHeartbeat(
            identity,
            endpoint,
            1,
            leaving,
            2,
            led,
            Map.of(),
            null,
            Map.of(),
            null,
            0,
            ConsensusFactory.DEFAULT_NAME,
            null));
  }

  @Test
  void leadershipGoesToTheCaughtUpNodeThatLeadsTheFewestShards() {
    heartbeat("b", 1, false, 5);
    heartbeat("c", 1, false, 2);
    assertThat(
            LeadershipHandover.successor(new LogPositions(Map.of(B, 100L, C, 100L), 100), present))
        .isEqualTo(C);
    assertThat(
            LeadershipHandover.successor(new LogPositions(Map.of(B, 104L, C, 99L), 100), present))
        .isEqualTo(B);
    assertThat(LeadershipHandover.successor(new LogPositions(Map.of(B, 99L, C, 0L), 100), present))
        .isNull();
  }

  @Test
  void leadershipIsNeverTransferredToANodeThatIsLeavingOrWasReplacedOrIsOffline() {
    heartbeat("b", 1, true, 0);
    heartbeat("c", 2, false, 0);
    assertThat(
            LeadershipHandover.successor(new LogPositions(Map.of(B, 100L, C, 100L), 100), present))
        .isNull();
    assertThat(LeadershipHandover.successor(new LogPositions(Map.of(B, 100L), 100), Map.of()))
        .isNull();
  }
}
