package dev.quoin.kv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.membership.CatalogFile;
import dev.quoin.kv.cluster.recovery.QuorumLossRecovery;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that start with an engine that was damaged while they were stopped. */
@Tag("integration")
class DamagedStartTest {
  @TempDir Path directory;

  private static Path engine(TestCluster cluster, String node) {
    return cluster.directory(node).resolve("groups/1/engine-1");
  }

  private static void corruptData(Path engine) throws IOException {
    try (Stream<Path> files = Files.list(engine)) {
      Path journal = files.filter(file -> file.endsWith("journal")).findFirst().orElseThrow();
      byte[] content = Files.readAllBytes(journal);
      assertThat(content).hasSizeGreaterThan(100);
      Arrays.fill(content, 20, content.length - 40, (byte) 0x55);
      Files.write(journal, content);
    }
  }

  private static boolean hasEntry(Cluster node) {
    Query get = new Query.Get(1, Bytes.utf8("k"));
    ReadResult read =
        node.shard(1).read(get, Consistency.EVENTUAL, 0, TestCluster.deadline()).join();
    return ((Response.Found) read.response()).entry() != null;
  }

  private static void write(TestCluster cluster) throws Exception {
    cluster.startAll();
    cluster.awaitLeaders();
    cluster.putAll("n1", "first");
    assertThat(cluster.getAll("n1")).containsOnly("first");
    // The read may have been forwarded, but the tests need the entry in every engine.
    Awaits.until(() ->
        cluster.nodes.values().stream()
            .allMatch(node -> node.replicaHealth().isEmpty() && hasEntry(node)));
    // A node that restarts alone finds its replicas in this file.
    CatalogFile saved =
        new CatalogFile(Platform.system().files(), cluster.directory("n1").resolve("catalog"));
    Awaits.until(() -> saved.load().isBootstrapped());
  }

  @Test
  void engineThatDoesNotOpenIsRebuiltWhileTheNodeRuns() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 2)) {
      write(cluster);
      cluster.stop("n1");
      corruptData(engine(cluster, "n1"));

      Cluster restarted = cluster.start("n1");

      assertThat(cluster.getAll("n2")).containsOnly("first");
      Awaits.until(() -> !Files.exists(engine(cluster, "n1")));
      Awaits.until(() -> restarted.replicaHealth().isEmpty());
      assertThat(restarted.failure()).isNotDone();
      assertThat(cluster.getAll("n1")).containsOnly("first");
      assertThat(engine(cluster, "n1").resolveSibling("engine-blank")).doesNotExist();
    }
  }

  @Test
  void replicaKeepsItsEngineIfTheFileThatNamesItIsLostOrDamaged() throws Exception {
    FileStore files = Platform.system().files();
    ReplicaDirectory home = ReplicaDirectory.open(files, directory);
    home.adopt();
    Path engine = Files.createDirectory(home.engine());

    Files.delete(directory.resolve("current"));
    assertThat(ReplicaDirectory.open(files, directory).engine()).isEqualTo(engine).exists();
    Files.writeString(directory.resolve("current"), "not what was written");
    assertThat(ReplicaDirectory.open(files, directory).engine()).isEqualTo(engine).exists();
  }

  @Test
  void damagedFilesStayWhileNoOtherReplicaIsHealthy() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 1)) {
      write(cluster);
      Stream.of("n1", "n2", "n3").forEach(cluster::stop);
      corruptData(engine(cluster, "n1"));

      Cluster alone = cluster.start("n1");

      Awaits.until(() -> alone.replicaHealth().get(1L) == ReplicaHealth.DAMAGED);
      assertThat(engine(cluster, "n1")).isNotEmptyDirectory();
    }
  }

  @Test
  void soleReplicaIsParkedWithItsFilesWhileItsNodeRuns() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      write(cluster);
      cluster.stop("n1");
      corruptData(engine(cluster, "n1"));

      Cluster alone = cluster.start("n1");

      Awaits.until(() -> alone.replicaHealth().get(1L) == ReplicaHealth.DAMAGED);
      assertThat(alone.failure()).isNotDone();
      assertThat(engine(cluster, "n1")).isNotEmptyDirectory();
    }
  }

  @Test
  void replicaThatWasFoundToDifferIsStillRebuiltAfterARestart() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 1)) {
      write(cluster);
      cluster.stop("n1");
      Path home = engine(cluster, "n1").getParent();
      ReplicaDirectory.open(Platform.system().files(), home).markAsDiffering();

      Cluster restarted = cluster.start("n1");

      Awaits.until(() -> !Files.exists(engine(cluster, "n1")));
      Awaits.until(() -> restarted.replicaHealth().isEmpty());
      assertThat(home).isDirectoryNotContaining("glob:**differs");
    }
  }

  @Test
  void recoveryFromStoppedNodesPassesOverAnEngineThatDoesNotOpen() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 1)) {
      write(cluster);
      List<String> nodes = List.of("n1", "n2", "n3");
      nodes.forEach(cluster::stop);
      corruptData(engine(cluster, "n1"));
      corruptData(engine(cluster, "n2"));

      try (QuorumLossRecovery recovery =
          new QuorumLossRecovery(
              nodes.stream().map(cluster::directory).toList(),
              Files.createDirectory(directory.resolve("scratch")),
              Platform.system(),
              cluster.parts().log(),
              name -> cluster.parts().engine())) {
        assertThat(recovery.findings()).singleElement().matches(found -> found.latestMillis() > 0);
      }
    }
  }
}
