package dev.quoin.kv.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills a cluster that is too old for a rolling upgrade in the middle of its transactions, and
 * starts it on this build, which must replay the old log and resolve the old prepares.
 */
@Tag("integration")
@Tag("compatibility")
final class FullStopTest {
  private static final int NODES = 3;

  @TempDir Path directory;

  private final int port = FreePorts.next(2 * NODES);
  private final List<Process> processes = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    killProcesses();
    nodes.parallelStream().forEach(Node::close);
  }

  @ParameterizedTest
  @CsvSource({
    "SECOND, false",
    "SECOND, true",
    "FIFTH, false",
    "FIFTH, true",
    "SIXTH, false",
    "SIXTH, true"
  })
  void clusterServesWithTheSumIntact(Release release, boolean isMemberDown) throws Exception {
    killUnderTransfers(release);

    startCurrent(0);
    startCurrent(1);
    try (KvClient kv = connect(0)) {
      if (isMemberDown) {
        checkAccounts(kv);
        CurrentFeatures.use(kv);
        assertThat(CurrentFeatures.level(kv)).isEqualTo(release.featureLevel);
      }
      startCurrent(2);
      CurrentFeatures.awaitMinimumLevel(kv);
      checkAccounts(kv);
      CurrentFeatures.use(kv);
    }
  }

  @Test
  void nodeThatIsTooOldIsRefusedAndRejoinsAfterItsUpgrade() throws Exception {
    killUnderTransfers(Release.SIXTH);
    startOld(Release.SIXTH, 2);
    Awaits.until("the old node is running", () -> isRefusedAsTooOld(2));

    Path log = directory.resolve("current.log");
    processes.add(
        Release.run(
            List.of(System.getProperty("java.class.path")),
            OldNode.class,
            log,
            config(0).toString()));
    startCurrent(1);
    try (KvClient kv = connect(1)) {
      checkAccounts(kv);
      CurrentFeatures.use(kv);
      Awaits.until(
          "the refusal is logged",
          () -> Files.readString(log).contains("node n2 " + Feature.TOO_OLD));

      processes.remove(0).destroyForcibly().waitFor();
      startCurrent(2);
      CurrentFeatures.awaitMinimumLevel(kv);
      killProcesses();
      checkAccounts(kv);
      CurrentFeatures.use(kv);
    }
  }

  private boolean isRefusedAsTooOld(int node) {
    try (KvClient kv = connect(node)) {
      kv.ping();
      return false;
    } catch (KvException e) {
      return e.code() == ErrorCode.UNSUPPORTED
          && String.valueOf(e.getMessage()).contains(Feature.TOO_OLD);
    }
  }

  private void killUnderTransfers(Release release) throws Exception {
    for (int node = 0; node < NODES; node++) {
      startOld(release, node);
    }
    Path log = directory.resolve("load.log");
    Process load = release.run(OldTransfers.class, log, "127.0.0.1:" + port);
    processes.add(load);
    while (!Files.readString(log).contains(OldTransfers.BUSY)) {
      assertThat(load.waitFor(50, TimeUnit.MILLISECONDS)).as(Files.readString(log)).isFalse();
    }
    killProcesses();
  }

  private void killProcesses() {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
    processes.clear();
  }

  private static void checkAccounts(Kv kv) {
    LongSummaryStatistics balances =
        kv.transact(tx ->
            tx.stream(OldTransfers.KEYSPACE, Scan.all())
                .mapToLong(entry -> Long.parseLong(entry.value().toUtf8()))
                .summaryStatistics());
    assertThat(balances.getCount()).isEqualTo(OldTransfers.ACCOUNTS);
    assertThat(balances.getSum()).isEqualTo(OldTransfers.ACCOUNTS * OldTransfers.BALANCE);
    assertThat(balances.getMax()).isGreaterThan(OldTransfers.BALANCE);
  }

  private void startOld(Release release, int node) throws IOException {
    processes.add(
        release.run(OldNode.class, directory.resolve(node + ".log"), config(node).toString()));
  }

  private void startCurrent(int node) throws IOException {
    nodes.add(Node.start(NodeConfig.read(config(node), Map.of())));
  }

  private KvClient connect(int node) {
    return ClusterAddress.parse("127.0.0.1:" + (port + node))
        .client()
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  private Path config(int node) throws IOException {
    String text =
        """
        quoin.node.name = n%d
        quoin.store { engine = mmap, data = "%s" }
        quoin.listeners.main.endpoint = "127.0.0.1:%d"
        quoin.cluster.shards = 3
        quoin.cluster.founders { n0 = "127.0.0.1:%d", n1 = "127.0.0.1:%d", n2 = "127.0.0.1:%d" }
        """
            .formatted(
                node, directory.resolve("n" + node), port + node, port + 3, port + 4, port + 5);
    return Files.writeString(directory.resolve("n" + node + ".conf"), text);
  }
}
