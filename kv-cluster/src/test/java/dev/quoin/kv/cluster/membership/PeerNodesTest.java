package dev.quoin.kv.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerNodesTest {
  private final VirtualTime time = new VirtualTime(1);
  private final LoopbackTransport network = LoopbackTransport.in(time.platform());
  private final List<Node> nodes = new ArrayList<>();

  /** A node that sends and receives heartbeats. */
  private final class Node {
    final String name;
    final PeerTransport peers = network.peer();
    final PeerNodes peerNodes;
    final List<String> links = new ArrayList<>();
    final Endpoint endpoint;
    final Listener listener;
    long epoch;
    String cluster = "c";
    int featureLevel = Feature.MIN_LEVEL;

    Node(String name, int port) {
      this.name = name;
      this.endpoint = new Endpoint("localhost", port);
      this.peerNodes =
          new PeerNodes(
              name,
              time.platform(),
              new ClusterClock(name, time, Duration.ofSeconds(1)),
              at -> peers.link(at, "", name),
              this::heartbeat);
      this.listener = peers.listen(ListenOptions.at(endpoint), peerNodes.handler());
      peerNodes.use(
          new PeerNodes.LinkUser() {
            @Override
            public void connect(String node, PeerLink urgent, PeerLink bulk) {
              links.add("+" + node);
            }

            @Override
            public void disconnect(String node) {
              links.add("-" + node);
            }
          });
      nodes.add(this);
    }

    private NodeHeartbeat heartbeat() {
      NodeIdentity self =
          NodeIdentity.fresh(name, endpoint.port()).asJoiner(cluster).incarnation(1);
      return new NodeHeartbeat(
          self,
          endpoint,
          epoch,
          false,
          featureLevel,
          Map.of(4L, 2),
          Map.of(5L, 600L),
          new ClusterClock.Reading(7, 8, -9L),
          Map.of(),
          null,
          -9,
          ConsensusFactory.DEFAULT_NAME,
          null);
    }

    void stop() {
      listener.close();
      nodes.remove(this);
    }
  }

  private void advance(Duration span) {
    for (long left = span.toMillis(); left > 0; left -= 20) {
      nodes.forEach(node -> node.peerNodes.tick(false));
      time.advance(Duration.ofMillis(20));
    }
  }

  @Test
  void peersSeeEachOtherAsLiveThroughHeartbeatsAfterOnlyOneAddsTheOther() {
    Node a = new Node("a", 1);
    Node b = new Node("b", 2);
    a.peerNodes.addPeer("b", b.endpoint);
    advance(Duration.ofMillis(200));
    assertThat(a.peerNodes.live()).containsOnlyKeys("b");
    assertThat(b.peerNodes.live()).containsOnlyKeys("a");
    assertThat(b.peerNodes.live().get("a")).isEqualTo(a.heartbeat());
    b.epoch = 7;
    b.peerNodes.announce();
    advance(Duration.ofMillis(300));
    assertThat(a.peerNodes.live().get("b").epoch()).isEqualTo(7);
    b.stop();
    advance(Duration.ofMillis(1_100));
    assertThat(a.peerNodes.live()).isEmpty();
    assertThat(a.links).containsExactly("+b");
  }

  @Test
  void duplicateNodeNameIsAcceptedOnlyAfterTheOriginalStops() {
    Node a = new Node("a", 1);
    Node b = new Node("b", 2);
    a.peerNodes.addPeer("b", b.endpoint);
    advance(Duration.ofMillis(200));
    Node other = new Node("b", 3);
    other.peerNodes.addPeer("a", a.endpoint);
    advance(Duration.ofMillis(500));
    assertThat(a.peerNodes.live().get("b").endpoint()).isEqualTo(b.endpoint);
    b.stop();
    advance(Duration.ofMillis(1_500));
    assertThat(a.peerNodes.live().get("b").endpoint()).isEqualTo(other.endpoint);
  }

  @Test
  void peerAnsweringUnderAnotherNameIsNotMarkedLive() {
    Node a = new Node("a", 1);
    Node b = new Node("b", 2);
    a.peerNodes.addPeer("c", b.endpoint);
    advance(Duration.ofMillis(300));
    assertThat(a.peerNodes.live()).doesNotContainKey("c");
    assertThat(a.peerNodes.conflicts().current().get("c"))
        .contains("expected node c at localhost:2, but node b responded");
  }

  @Test
  void peerOfAnotherClusterIsNotLiveAndIsAConflictUntilItStops() {
    Node a = new Node("a", 1);
    Node b = new Node("b", 2);
    b.cluster = "d";
    a.peerNodes.addPeer("b", b.endpoint);
    advance(Duration.ofMillis(300));
    assertThat(a.peerNodes.live()).isEmpty();
    assertThat(a.peerNodes.conflicts().current().get("b"))
        .contains("belongs to cluster d, but node a to cluster c");
    b.stop();
    advance(Duration.ofSeconds(4));
    assertThat(a.peerNodes.conflicts().current()).isEmpty();
    assertThat(a.peerNodes.foreign()).isEmpty();
  }

  @Test
  void newNodeWithTheNameOfALiveNodeIsAConflictOnBothSides() {
    Node a = new Node("a", 1);
    Node b = new Node("b", 2);
    a.peerNodes.addPeer("b", b.endpoint);
    advance(Duration.ofMillis(200));
    Node second = new Node("b", 3);
    second.cluster = "";
    second.peerNodes.addPeer("a", a.endpoint);
    advance(Duration.ofSeconds(6));
    assertThat(a.peerNodes.live()).containsOnlyKeys("b");
    assertThat(a.peerNodes.conflicts().current().values())
        .containsExactly(
            "two nodes are named b, at localhost:2 and at localhost:3; node a ignores the second");
    assertThat(second.peerNodes.conflicts().current().get("a"))
        .contains("no other node is named b");
    assertThat(b.peerNodes.conflicts().current()).isEmpty();
  }

  @Test
  void unresponsivePeerIsDisconnectedUnlessTheCallerMarksItAsStillNeeded() {
    Node a = new Node("a", 1);
    Node b = new Node("b", 2);
    b.peerNodes.addPeer("a", a.endpoint);
    advance(Duration.ofMillis(200));
    b.stop();
    advance(Duration.ofSeconds(6));
    a.peerNodes.forgetSilent(node -> node.equals("b"));
    assertThat(a.links).containsExactly("+b");
    a.peerNodes.forgetSilent(node -> false);
    assertThat(a.links).containsExactly("+b", "-b");
    a.peerNodes.close();
  }
}
