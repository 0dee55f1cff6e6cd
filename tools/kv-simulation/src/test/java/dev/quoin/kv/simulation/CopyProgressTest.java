package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class CopyProgressTest {
  @ParameterizedTest
  @EnumSource
  void statusGivesTheBytesDoneWhileAReplicaIsCopied(PoolMode mode) {
    try (ClusterDriver cluster = ClusterOperations.start(3, 1)) {
      cluster.setUp(new Request.CreatePool("photos", mode, 1, ""));
      cluster.setUp(new Request.CreateKeyspace("photos", "photos", RouteRule.single()));
      for (int i = 0; i < 600; i++) {
        cluster.client().keyspace("photos").put(utf8("key-" + i), Bytes.copyOf(new byte[4096]));
      }
      String fact = "note_copy_" + cluster.catalog().pools().get("photos").groups().get(0);
      Supplier<String> note = () -> cluster.node("n3").facts().all().getOrDefault(fact, "");

      cluster.kill("n3");
      cluster.node("n3").replaceDisk();
      cluster.restart("n3");

      cluster.until("a part of the copy", () -> note.get().matches(".*: 1\\.\\d MiB .*"));
      assertThat(note.get())
          .startsWith("node n3 is copying group")
          .contains(mode == PoolMode.RAFT ? "of about 2." : "MiB done");
      cluster.until("the end of the copy", () -> note.get().isEmpty());
    }
  }
}
