package dev.quoin.kv.consensus.raft.loop;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.RaftNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class MicroRaftVersionTest {
  private static final String KNOWN = "0.7";

  @Test
  void theVersionIsTheOneWhoseDefectsAreKnown() throws IOException {
    Properties built = new Properties();
    String where = "/META-INF/maven/io.microraft/microraft/pom.properties";
    try (InputStream in = RaftNode.class.getResourceAsStream(where)) {
      built.load(requireNonNull(in, where));
    }
    assertThat(built.getProperty("version"))
        .as(
            "MicroRaft's version. What this package does about its defects goes by how %s works"
                + " inside: go through docs/internals/replication-microraft.md with the sources of"
                + " the other one before you change this test",
            KNOWN)
        .isEqualTo(KNOWN);
  }
}
