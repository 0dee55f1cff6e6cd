package dev.quoin.kv.bench.cluster.failures;

import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("campaign")
class CatchUpTest {
  @Test
  void replicaCatchUpBenchmarkFailsAndNamesANodeThatExitedUnexpectedly(@TempDir Path directory)
      throws Exception {
    Runner runner = new Runner(new Payload(100, 16, 1));
    List<String> settings = List.of("cluster.shards=1");
    try (LocalCluster cluster = LocalCluster.start(3, "mmap", "128m", settings, directory);
        QuoinStore store = new QuoinStore(cluster.endpoints(), 1, runner.payload())) {
      cluster.kill("n1");
      CatchUp catchUp = new CatchUp(cluster, store, runner, progress -> {});
      assertThatIOException()
          .isThrownBy(() -> catchUp.run(1, 100, 0.1))
          .withMessageStartingWith("node n1 exited unexpectedly");
    }
  }
}
