package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.server.Nodes.get;
import static dev.quoin.kv.server.Nodes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.DispatchOptions;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class NodeTest {
  @TempDir Path directory;

  private final Nodes nodes = new Nodes();

  static Stream<String> models() {
    return DispatchOptions.MODELS.stream();
  }

  @ParameterizedTest
  @MethodSource("models")
  void writesAreReadableAndSurviveARestartInEveryExecutionModel(String model) throws Exception {
    NodeConfig config = Nodes.config(directory, "quoin.dispatch.model = " + model);
    try (ClientTransport client = nodes.network.client()) {
      try (Node node = Node.start(config, nodes.parts());
          Connection connection = nodes.connect(client, node)) {
        for (int i = 0; i < 100; i++) {
          assertThat(Nodes.call(connection, put("k" + i, "v" + i)).get(0))
              .isInstanceOf(Response.Written.class);
        }
        assertThat(Nodes.call(connection, new Request.Count("default", KeyRange.all())))
            .containsExactly(new Response.Counted(100));
        Request.Scan scan =
            new Request.Scan("default", Scan.all().pageBytes(50), Request.Scan.ALL_PAGES);
        List<Response> pages = Nodes.call(connection, scan);
        assertThat(pages).hasSizeGreaterThan(5);
        assertThat(pages.stream().mapToInt(page -> ((Response.Page) page).entries().size()).sum())
            .isEqualTo(100);
        assertThat(node.connections()).isEqualTo(1);
      }
      try (Node node = Node.start(config, nodes.parts());
          Connection connection = nodes.connect(client, node)) {
        Response.Found found = (Response.Found) Nodes.call(connection, get("k7")).get(0);
        assertThat(found.entry().value()).isEqualTo(utf8("v7"));
      }
    }
  }

  @Test
  void serverAndEmbeddedStoreReadDataThatTheOtherWroteToTheSameDirectory() throws Exception {
    try (EmbeddedKv kv = embedded()) {
      kv.keyspace("default").put(utf8("a"), utf8("embedded"));
    }
    try (Node node = Node.start(Nodes.config(directory, ""), nodes.parts());
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      Response.Found found = (Response.Found) Nodes.call(connection, get("a")).get(0);
      assertThat(found.entry().value()).isEqualTo(utf8("embedded"));
      Nodes.call(connection, put("b", "served"));
    }
    try (EmbeddedKv kv = embedded()) {
      assertThat(kv.keyspace("default").get(utf8("b")).orElseThrow().value())
          .isEqualTo(utf8("served"));
    }
  }

  private EmbeddedKv embedded() {
    return EmbeddedKv.open(
        ReferenceEngine.open(directory, Platform.system(), StorageListener.NONE));
  }

  @Test
  void retriedWriteIsAppliedOnceAcrossARestart() throws Exception {
    Request putIfAbsent = new Request.Put("default", utf8("a"), utf8("1"), PutOptions.ifAbsent());
    try (ClientTransport client = nodes.network.client()) {
      Response first;
      try (Node node = Node.start(Nodes.config(directory, ""), nodes.parts());
          Connection connection = nodes.connect(client, node)) {
        Nodes.call(connection, new Request.OpenSession(5));
        first = Nodes.call(connection, Nodes.context().withSession(5, 1, 0), putIfAbsent).get(0);
        assertThat(first).isInstanceOf(Response.Written.class);
      }
      try (Node node = Node.start(Nodes.config(directory, ""), nodes.parts());
          Connection connection = nodes.connect(client, node)) {
        assertThat(Nodes.call(connection, Nodes.context().withSession(5, 1, 0), putIfAbsent))
            .containsExactly(first);
      }
    }
  }

  @Test
  void describeRequestReturnsTheIdentityConfigurationAndLoadOfTheNode() throws Exception {
    try (Node node =
            Node.start(Nodes.config(directory, "quoin.node.cluster-id = c1"), nodes.parts());
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      Nodes.call(connection, put("a", "1"));
      Response.Described described =
          (Response.Described) Nodes.call(connection, new Request.Describe()).get(0);
      assertThat(described.facts())
          .containsEntry("node", "test")
          .containsEntry("cluster", "c1")
          .containsEntry("engine", "reference")
          .containsEntry("durability", "sync")
          .containsEntry("execution", "adaptive")
          .containsEntry("keyspaces", "1")
          .containsEntry("sessions", "0")
          .containsEntry("connections", "1")
          .containsEntry("requests_under_way", "1")
          .containsKeys("uptime_seconds", "bytes_under_way");
      assertThat(described.facts().get("version")).matches("\\d+\\.\\d+\\..*");
      assertThat(node.facts().keySet()).isEqualTo(described.facts().keySet());
    }
  }

  @Test
  void nodeStopFailsPendingWatchesWithoutWaiting() throws Exception {
    int forever = (int) Duration.ofHours(1).toMillis();
    try (ClientTransport client = nodes.network.client()) {
      Node node = Node.start(Nodes.config(directory, ""), nodes.parts());
      Connection connection = nodes.connect(client, node);
      Response.Changes begun =
          (Response.Changes)
              Nodes.call(
                      connection,
                      new Request.Watch("default", KeyRange.all(), Bytes.EMPTY, false, 0))
                  .get(0);
      Bytes token = WatchToken.NOW.after(begun).encode();
      CompletableFuture<List<Response>> waiting =
          Nodes.begin(
              connection,
              Nodes.context(),
              new Request.Watch("default", KeyRange.all(), token, false, forever));
      Awaits.until("the watch to be in flight", () -> node.requestsInFlight() == 1);
      assertThat(node.stop(Duration.ofSeconds(20))).isTrue();
      assertThat(waiting).isCompletedExceptionally();
    }
  }

  @Test
  void stopCompletesInFlightRequestsAndReleasesTheDirectory() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    CountDownLatch arrived = new CountDownLatch(1);
    // Blocks a call just before its response is sent.
    DispatchListener blocking =
        new DispatchListener() {
          @Override
          public void ended(
              RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
            arrived.countDown();
            try {
              gate.await(20, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              throw new AssertionError(e);
            }
          }
        };
    try (ClientTransport client = nodes.network.client()) {
      Node node = Node.start(Nodes.config(directory, ""), nodes.parts(blocking));
      Connection connection = nodes.connect(client, node);
      CompletableFuture<List<Response>> inFlight =
          Nodes.begin(connection, Nodes.context(), put("a", "1"));
      arrived.await();
      CompletableFuture<Boolean> stopped =
          CompletableFuture.supplyAsync(() -> node.stop(Duration.ofSeconds(20)));
      assertThat(connection.closed().get(20, TimeUnit.SECONDS)).isNull();
      assertThat(stopped).isNotDone();
      gate.countDown();
      assertThat(inFlight.get(20, TimeUnit.SECONDS).get(0)).isInstanceOf(Response.Written.class);
      assertThat(stopped.get(20, TimeUnit.SECONDS)).isTrue();
      assertThat(node.stop(Duration.ZERO)).as("a second stop").isTrue();
      node.close();
    }
    embedded().close();
  }

  @Test
  void failedStartReleasesTheDirectoryAndListeners() throws Exception {
    NodeConfig taken =
        Nodes.config(
            directory.resolve("b"),
            "quoin.listeners.second { transport = loopback, endpoint = \"localhost:40500\" }");
    try (Node first =
        Node.start(
            Nodes.config(
                directory.resolve("a"), "quoin.listeners.main.endpoint = \"localhost:40500\""),
            nodes.parts())) {
      KvException failure =
          catchThrowableOfType(KvException.class, () -> Node.start(taken, nodes.parts()));
      assertThat(failure.code()).isEqualTo(ErrorCode.IN_USE);
      assertThat(first.endpoints().get("main").port()).isEqualTo(40500);
    }
    try (Node node = Node.start(taken, nodes.parts())) {
      assertThat(node.endpoints()).containsOnlyKeys("main", "second");
    }
  }

  @Test
  void nodeStartFailsAndNamesADirectoryThatIsInUse() throws Exception {
    try (Node first = Node.start(Nodes.config(directory, ""), nodes.parts())) {
      assertThat(first.name()).isEqualTo("test");
      KvException failure =
          catchThrowableOfType(
              KvException.class, () -> Node.start(Nodes.config(directory, ""), nodes.parts()));
      assertThat(failure.code()).isEqualTo(ErrorCode.IN_USE);
      assertThat(failure).hasMessageContaining(directory.toString());
    }
  }

  @Test
  void startRejectsAnUnknownEngineTransportOrTransportSetting() {
    KvException engine =
        catchThrowableOfType(
            KvException.class,
            () -> Node.start(Nodes.config(directory, "quoin.store.engine = magic"), nodes.parts()));
    assertThat(engine)
        .hasMessageStartingWith(
            "quoin.store.engine: magic is not on the class path (available: reference)")
        .hasMessageContaining("META-INF/services");
    KvException transport =
        catchThrowableOfType(
            KvException.class,
            () ->
                Node.start(
                    Nodes.config(directory, "quoin.listeners.main.transport = smoke"),
                    nodes.parts()));
    assertThat(transport)
        .hasMessage(
            "quoin.listeners.main.transport: smoke is not on the class path (available:"
                + " loopback); add its jar, or merge the files in META-INF/services if you have shaded it");
    KvException setting =
        catchThrowableOfType(
            KvException.class,
            () ->
                Node.start(
                    Nodes.config(directory, "quoin.listeners.main.settings.x = 1"), nodes.parts()));
    assertThat(setting).hasMessageContaining("{x=1}");
    assertThat(directory).as("no files were created").isEmptyDirectory();
  }

  @Test
  void writesRejectedByAnOverloadedNodeAreRetryableAndStoreNothing() throws Exception {
    NodeConfig config =
        Nodes.config(
            directory, "quoin.limits.requests = 8, quoin.dispatch { threads = 1, queue = 2 }");
    try (Node node = Node.start(config, nodes.parts());
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      List<CompletableFuture<List<Response>>> calls = new ArrayList<>();
      for (int i = 0; i < 2000; i++) {
        calls.add(Nodes.begin(connection, Nodes.context(), put("k" + i, "v")));
      }
      int written = 0;
      for (CompletableFuture<List<Response>> call : calls) {
        try {
          call.get(20, TimeUnit.SECONDS);
          written++;
        } catch (java.util.concurrent.ExecutionException e) {
          assertThat(((KvException) e.getCause()).isRetryable()).isTrue();
        }
      }
      assertThat(Nodes.call(connection, new Request.Count("default", KeyRange.all())))
          .as("rejected writes were not applied")
          .containsExactly(new Response.Counted(written));
      assertThat(Nodes.call(connection, put("last", "v"))).hasSize(1);
    }
  }

  @Test
  void nodeRejectsAValueOverTheLimitAndKeepsServing() throws Exception {
    NodeConfig config = Nodes.config(directory, "quoin.store.value-limit = 1 KiB");
    try (Node node = Node.start(config, nodes.parts());
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      KvException failure =
          catchThrowableOfType(
              KvException.class,
              () ->
                  Nodes.call(
                      connection,
                      new Request.Put(
                          "default", utf8("a"), Bytes.copyOf(new byte[1025]), PutOptions.ALWAYS)));
      assertThat(failure.code()).isEqualTo(ErrorCode.TOO_LARGE);
      Nodes.call(connection, put("a", "1"));
    }
  }
}
