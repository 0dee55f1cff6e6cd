package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.server.Nodes.get;
import static dev.quoin.kv.server.Nodes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sync that fails stops the node. */
@Tag("extended")
class DeviceFailureTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir Path directory;

  private final Nodes nodes = new Nodes();
  private final FaultyFiles files = new FaultyFiles(Platform.system().files());
  private final List<String> failedDirectories = new CopyOnWriteArrayList<>();

  private Node start() {
    return start("quoin.store.durability = sync");
  }

  private Node start(String settings) {
    NodeConfig config = Nodes.config(directory, settings);
    NodeParts parts = nodes.parts();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void deviceFailed(Path where, KvException failure) {
            failedDirectories.add(where.toString());
          }
        };
    return Node.start(
        config,
        new NodeParts(
            Platform.system().withFiles(files),
            parts.engines(),
            parts.transports(),
            parts.logs(),
            parts.peerTransports(),
            parts.dispatchListeners(),
            listener,
            parts.clusterListener()));
  }

  @Test
  void removingTheDataDirectoryIsReportedAsADeviceFailure() throws Exception {
    Node node = start();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
    assertThat(node.deviceFailure())
        .succeedsWithin(TIMEOUT)
        .satisfies(
            failure -> assertThat(failure).hasMessageContaining("the directory was removed"));
    node.close();
  }

  @Test
  void failedSyncStopsTheNodeAndReportsTheDirectory() throws Exception {
    try (ClientTransport client = nodes.network.client()) {
      Node node = start();
      Connection connection = nodes.connect(client, node);
      Nodes.call(connection, put("a", "1"));
      CompletableFuture<KvException> failure = node.deviceFailure();
      assertThat(failure).isNotDone();
      files.fail(FileOperation.SYNC);
      KvException write =
          catchThrowableOfType(KvException.class, () -> Nodes.call(connection, put("b", "2")));
      assertThat(write.code()).isEqualTo(ErrorCode.IO_ERROR);
      assertThat(write.outcome()).isEqualTo(Outcome.IN_DOUBT);
      KvException reported = failure.get(20, TimeUnit.SECONDS);
      assertThat(reported.outcome()).isEqualTo(Outcome.IN_DOUBT);
      assertThat(reported)
          .hasMessageContaining(directory.toString())
          .hasMessageContaining("its latest writes may not be durable until it is restarted");
      assertThat(failedDirectories).containsExactly(directory.toString());
      assertThat(node.stop(TIMEOUT)).as("the node had already stopped uncleanly").isFalse();
      node.close();
      files.heal();
    }
    try (ClientTransport client = nodes.network.client();
        Node restarted = start();
        Connection connection = nodes.connect(client, restarted)) {

      Response.Found found = (Response.Found) Nodes.call(connection, get("a")).get(0);
      assertThat(found.entry().value()).isEqualTo(utf8("1"));
      Nodes.call(connection, put("b", "2"));
      assertThat(restarted.deviceFailure()).isNotDone();
    }
  }

  @Test
  void failedSyncFailsInFlightWritesAndTheNodeRefusesConnections() throws Exception {
    try (ClientTransport client = nodes.network.client()) {
      Node node = start();
      Connection connection = nodes.connect(client, node);
      Nodes.call(connection, put("a", "1"));
      files.fail(FileOperation.SYNC);
      List<CompletableFuture<List<Response>>> writes = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        writes.add(Nodes.begin(connection, Nodes.context(), put("k" + i, "1")));
      }
      for (CompletableFuture<List<Response>> write : writes) {
        Throwable end = write.handle((answer, thrown) -> thrown).get(20, TimeUnit.SECONDS);
        assertThat(end).as("no write is acknowledged").isInstanceOf(KvException.class);
      }
      node.stop(TIMEOUT);
      assertThat(connectFailure(client, node)).isInstanceOf(KvException.class);
    }
  }

  @Test
  @Tag("integration")
  void failedSyncStopsAClusterNode() throws Exception {
    try (ClientTransport client = nodes.network.client()) {
      Node node =
          start(
              """
              quoin.node.name = n1
              quoin.cluster { founders { n1 = "localhost:7501" }, peer.transport = loopback
                              shards = 1, heartbeat = 20 ms }
              """);
      Connection connection = nodes.connect(client, node);
      Awaits.until(() -> ClusterNodesTest.isReady(connection));
      CompletableFuture<?> closedByCallback = node.deviceFailure().thenRun(node::close);
      files.fail(FileOperation.SYNC);
      CompletableFuture<List<Response>> write =
          Nodes.begin(connection, Nodes.context(), put("b", "2"));
      assertThat(node.deviceFailure().get(20, TimeUnit.SECONDS).outcome())
          .isEqualTo(Outcome.IN_DOUBT);
      assertThat(write.handle((answer, thrown) -> thrown).get(20, TimeUnit.SECONDS))
          .isInstanceOf(KvException.class);
      assertThat(closedByCallback).succeedsWithin(TIMEOUT);
      assertThat(node.stop(TIMEOUT)).isFalse();
    }
  }

  private static Throwable connectFailure(ClientTransport client, Node node) throws Exception {
    return client
        .connect(node.endpoints().get("main"), Duration.ofSeconds(1))
        .handle((connection, thrown) -> thrown)
        .get(20, TimeUnit.SECONDS);
  }

  /** With buffered durability, the sync that fails is the one on close. */
  @Test
  void failedSyncDuringShutdownIsReportedAsADeviceFailure() throws Exception {
    try (ClientTransport client = nodes.network.client()) {
      Node node = start("quoin.store.durability = buffered");
      Connection connection = nodes.connect(client, node);
      Nodes.call(connection, put("a", "1"));
      files.fail(FileOperation.SYNC);
      assertThat(node.deviceFailure()).isNotDone();
      assertThat(node.stop(TIMEOUT)).isFalse();
      assertThat(node.deviceFailure()).isDone();
      assertThat(failedDirectories).hasSize(1);
    }
  }
}
