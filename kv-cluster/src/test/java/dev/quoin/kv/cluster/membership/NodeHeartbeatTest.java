package dev.quoin.kv.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeHeartbeatTest {
  @Test
  void fieldsThatALaterReleaseAppendsAreIgnored() {
    NodeHeartbeat sent =
        new NodeHeartbeat(
            NodeIdentity.fresh("n1", 7),
            new Endpoint("n1", 7401),
            9,
            false,
            24,
            Map.of(1L, 2),
            Map.of(3L, 4L),
            null,
            Map.of(),
            null,
            0,
            ConsensusFactory.DEFAULT_NAME,
            true);

    assertThat(NodeHeartbeat.decode(sent.encode().concat(Bytes.utf8("later")))).isEqualTo(sent);
  }
}
