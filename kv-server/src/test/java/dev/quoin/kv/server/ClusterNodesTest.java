package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.server.Nodes.get;
import static dev.quoin.kv.server.Nodes.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** A three-node cluster in one process, which all tests share. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("integration")
class ClusterNodesTest {
  private static final String CLUSTER =
      """
      quoin.node.name = %s
      quoin.cluster {
        founders { n1 = "localhost:7501", n2 = "localhost:7502", n3 = "localhost:7503" }
        peer.transport = loopback
        shards = 3
        heartbeat = 50 ms
      }
      """;

  private Path directory;
  private final Nodes nodes = new Nodes();
  private final Map<String, Node> running = new TreeMap<>();
  private final Map<String, Connection> connections = new TreeMap<>();
  private ClientTransport client;

  @BeforeAll
  void startCluster(@TempDir Path temporary) throws Exception {
    directory = temporary;
    client = nodes.network.client();
    for (String name : List.of("n1", "n2", "n3")) {
      start(name);
    }
    for (Connection connection : connections.values()) {
      Awaits.until(() -> isReady(connection));
    }
  }

  @AfterAll
  void stop() {
    client.close();
    running.values().parallelStream().forEach(Node::close);
  }

  private void start(String name) throws Exception {
    Node node =
        Node.start(Nodes.config(directory.resolve(name), CLUSTER.formatted(name)), nodes.parts());
    running.put(name, node);
    connections.put(name, nodes.connect(client, node));
  }

  static boolean isReady(Connection connection) {
    try {
      return Nodes.call(connection, put("ready", "1")).size() == 1;
    } catch (KvException e) {
      assertThat(e.code().isRetryable() || e.code() == ErrorCode.NOT_FOUND).as("%s", e).isTrue();
      return false;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Retries until the request succeeds, so the request must be idempotent. */
  private Response call(String node, Request request) throws Exception {
    while (true) {
      try {
        return Nodes.call(Objects.requireNonNull(connections.get(node)), request).get(0);
      } catch (KvException e) {
        assertThat(e.code().isRetryable()).as("%s", e).isTrue();
      }
    }
  }

  private String value(String node, String key) throws Exception {
    Entry entry = ((Response.Found) call(node, get(key))).entry();
    return entry == null ? "nothing" : entry.value().toUtf8();
  }

  private CompletableFuture<List<Response>> write(int number) {
    Connection connection = Objects.requireNonNull(connections.get("n" + (number % 3 + 1)));
    RequestContext inSession = Nodes.context().withSession(5, number + 1, 0);
    return Nodes.begin(connection, inSession, put("k%03d".formatted(number), "v"));
  }

  /** Resends the write after retryable failures, such as a leader change, as a client does. */
  private Response awaitWithRetries(CompletableFuture<List<Response>> write, int number)
      throws Exception {
    CompletableFuture<List<Response>> attempt = write;
    while (true) {
      try {
        return attempt.get(20, TimeUnit.SECONDS).get(0);
      } catch (ExecutionException e) {
        assertThat(((KvException) e.getCause()).code().isRetryable()).as("%s", e).isTrue();
        attempt = write(number);
      }
    }
  }

  @Test
  void everyNodeServesReadsAndWritesForTheWholeCluster() throws Exception {
    call("n1", new Request.OpenSession(5));
    List<CompletableFuture<List<Response>>> writes = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      writes.add(write(i));
    }
    for (int i = 0; i < 300; i++) {
      assertThat(awaitWithRetries(writes.get(i), i)).isInstanceOf(Response.Written.class);
    }
    for (String node : connections.keySet()) {
      assertThat(value(node, "k007")).isEqualTo("v");
      Response.Page page =
          (Response.Page) call(node, new Request.Scan("default", Scan.prefix(utf8("k")), 1));
      assertThat(page.entries()).extracting(Entry::key).isSorted().hasSize(300);
    }
    assertThat(running.get("n1").facts()).containsEntry("replicas", "4");
    ShardMap map = ((Response.Mapped) call("n1", new Request.GetShardMap(0))).map();
    assertThat(map.nodes()).containsOnlyKeys("n1", "n2", "n3");
    assertThat(map.clusterId()).isEqualTo(running.get("n2").facts().get("cluster"));
    Awaits.until(() ->
        running.values().stream()
                .mapToInt(node -> Integer.parseInt(node.facts().get("groups_led")))
                .sum()
            == 4);
  }

  /** Returns the response to a write in a session, or an empty list if it must be retried. */
  private static List<Response> tryWrite(Connection connection, RequestContext inSession)
      throws Exception {
    try {
      return Nodes.call(connection, inSession, put("a", "1"));
    } catch (KvException e) {
      assertThat(e.code().isRetryable()).as("%s", e).isTrue();
      return List.of();
    }
  }

  @Test
  void writeRetriedOnDifferentNodesIsAppliedOnce() throws Exception {
    call("n1", new Request.OpenSession(77));
    RequestContext inSession = Nodes.context().withSession(77, 1, 0);
    List<Response> answers = new ArrayList<>();
    for (Connection connection : connections.values()) {
      Awaits.until(() -> answers.addAll(tryWrite(connection, inSession)));
    }
    assertThat(answers).hasSize(3).containsOnly(answers.get(0));
  }

  /** Also returns true if an earlier attempt, whose response was lost, created the keyspace. */
  private boolean tryCreate(Request.CreateKeyspace create) throws Exception {
    try {
      Nodes.call(Objects.requireNonNull(connections.get("n2")), create);
      return true;
    } catch (KvException e) {
      return e.code() == ErrorCode.CONDITION_FAILED;
    }
  }

  @Test
  void createdKeyspaceBecomesVisibleOnEveryNode() throws Exception {
    Awaits.until(() -> tryCreate(new Request.CreateKeyspace("users", "", RouteRule.tag())));
    Request write = new Request.Put("users", utf8("a"), utf8("1"), PutOptions.ALWAYS);
    assertThat(call("n2", write)).isInstanceOf(Response.Written.class);
    for (String node : connections.keySet()) {
      Awaits.until(() -> {
        Response names = call(node, new Request.ListKeyspaces());
        return names.equals(new Response.Names(List.of("default", "users")));
      });
    }
  }

  @Test
  void clusterServesWhileANodeIsStoppedAndTheNodeCatchesUpOnRestart() throws Exception {
    call("n1", put("a", "1"));
    assertThat(running.remove("n1").stop(java.time.Duration.ofSeconds(10))).isTrue();
    call("n2", put("a", "2"));
    assertThat(value("n3", "a")).isEqualTo("2");
    start("n1");
    assertThat(value("n1", "a")).isEqualTo("2");
  }
}
