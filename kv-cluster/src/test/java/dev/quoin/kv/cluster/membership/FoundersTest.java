package dev.quoin.kv.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FoundersTest {
  private static final Set<String> NAMES = Set.of("n1", "n2", "n3");
  private static final NodeIdentity ONE = NodeIdentity.fresh("n1", 1);
  private static final NodeIdentity TWO = NodeIdentity.fresh("n2", 2);
  private static final NodeIdentity THREE = NodeIdentity.fresh("n3", 3);
  private static final FoundingRecord AGREED =
      new FoundingRecord("c", Map.of("n1", 1L, "n2", 2L, "n3", 3L));

  private static Founders.Step next(NodeIdentity self, NodeIdentity... others) {
    Map<String, NodeHeartbeat> peers = new HashMap<>();
    Arrays.stream(others)
        .forEach(other -> peers.put(other.node(), heartbeat(other, Founders.digest(other, NAMES))));
    return Founders.next(self, NAMES, peers, Duration.ZERO, () -> 0xabcL);
  }

  private static NodeHeartbeat heartbeat(NodeIdentity sender, long digest) {
    return new NodeHeartbeat(
        sender,
        new Endpoint("h", 1),
        0,
        false,
        1,
        Map.of(),
        Map.of(),
        null,
        Map.of(),
        null,
        digest,
        ConsensusFactory.DEFAULT_NAME,
        null);
  }

  @Test
  void founderOfAnEarlierReleaseThatReportsNoListIsAccepted() {
    Map<String, NodeHeartbeat> peers = Map.of("n2", heartbeat(TWO, 0), "n3", heartbeat(THREE, 0));
    assertThat(Founders.next(ONE, NAMES, peers, Duration.ZERO, () -> 1).identity()).isNotNull();
  }

  private static void assertWaitsFor(Founders.Step step, String what) {
    assertThat(step.identity()).isNull();
    assertThat(step.waitingFor()).isEqualTo(what);
  }

  @Test
  void firstFoundingNodeBootstrapsTheClusterOnceAllFoundersReportHavingNoData() {
    assertWaitsFor(next(ONE), "the founders [n2, n3]");
    assertWaitsFor(next(ONE, TWO), "the founders [n3]");
    assertWaitsFor(next(TWO, ONE, THREE), "n1 to found the cluster");
    NodeIdentity founder = next(ONE, TWO, THREE).identity();
    assertThat(founder)
        .isEqualTo(ONE.asFounder(new FoundingRecord("0000000000000abc", AGREED.disks())));
    assertThat(founder.isMember()).isTrue();
    assertThat(founder.id().text()).isEqualTo("n1#1");
  }

  @Test
  void foundingNodeJoinsTheClusterThatAnyOtherFounderReportsAsBootstrapped() {
    assertThat(next(TWO, ONE.asFounder(AGREED)).identity()).isEqualTo(TWO.asFounder(AGREED));
    assertThat(next(THREE, TWO.asFounder(AGREED), ONE).identity())
        .isEqualTo(THREE.asFounder(AGREED));
    assertThat(next(ONE, TWO.asFounder(AGREED)).identity()).isEqualTo(ONE.asFounder(AGREED));
  }

  @Test
  void nodeMissingFromTheBootstrapRecordJoinsAsANewMember() {
    NodeIdentity again = NodeIdentity.fresh("n1", 9);
    NodeIdentity joining = next(again, TWO.asFounder(AGREED), THREE).identity();
    assertThat(joining).isEqualTo(again.asJoiner("c"));
    assertThat(joining.isMember()).isFalse();
    NodeIdentity nonFounder = NodeIdentity.fresh("n4", 4);
    assertThat(next(nonFounder, TWO.asFounder(AGREED)).identity())
        .isEqualTo(nonFounder.asJoiner("c"));
    assertThat(next(TWO, NodeIdentity.fresh("n5", 5).asJoiner("c")).identity())
        .isEqualTo(TWO.asJoiner("c"));
  }

  @Test
  void nodeWaitsWhilePeersBelongToDifferentClusters() {
    assertWaitsFor(
        next(ONE, TWO.asFounder(AGREED), THREE.asJoiner("d")),
        "its peers to be in a single cluster; found clusters [c, d]");
  }

  @Test
  void joiningNodeWaitsUntilTheClusterIsBootstrapped() {
    assertWaitsFor(next(NodeIdentity.fresh("n4", 4), ONE, TWO, THREE), "n1 to found the cluster");
  }

  @Test
  void singleFoundingNodeBootstrapsTheClusterAfterListeningForPeers() {
    assertThat(Founders.next(ONE, Set.of("n1"), Map.of(), Duration.ZERO, () -> 1).identity())
        .isNull();
    NodeIdentity alone =
        Founders.next(ONE, Set.of("n1"), Map.of(), Duration.ofSeconds(2), () -> 1).identity();
    assertThat(alone).isNotNull();
    assertThat(alone.founding())
        .isEqualTo(new FoundingRecord("0000000000000001", Map.of("n1", 1L)));
  }
}
