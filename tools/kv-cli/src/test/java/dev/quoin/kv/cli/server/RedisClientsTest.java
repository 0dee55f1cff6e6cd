package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.Partitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.SetParams;

/**
 * Jedis and Lettuce work on a cluster, and fail over when a node stops.
 *
 * <p>A Redis client has no session, so an election leaves its writes in flight in doubt. The nodes
 * use the longest heartbeat interval, so that a pause on a busy machine does not start an election.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("integration")
final class RedisClientsTest {
  private static final int NODES = 3;
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  @TempDir private static Path directory;

  private static final int PORT = FreePorts.next(2 * NODES);
  private static final NodeProcess[] PROCESSES = new NodeProcess[NODES];

  @BeforeAll
  static void start() throws Exception {
    List<String> founders = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      founders.add("n%d = \"localhost:%d\"".formatted(i, PORT + NODES + i));
    }
    List<CompletableFuture<Void>> starting = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      String text =
          """
          quoin {
            node.name = n%1$d
            cluster { founders { %2$s }, shards = 3, heartbeat = 1s }
            store { engine = mmap, data = "%3$s" }
            listeners.main.endpoint = "localhost:%4$d"
          }
          """
              .formatted(i, String.join(", ", founders), directory.resolve("n" + i), PORT + i);
      Files.writeString(directory.resolve("n" + i + ".conf"), text);
      int index = i;
      starting.add(
          CompletableFuture.runAsync(() -> serve(index), task -> new Thread(task).start()));
    }
    // The nodes start in parallel, because a founder listens only after it has reached the others.
    starting.forEach(CompletableFuture::join);
    awaitNode(0);
  }

  /** Waits until a node accepts writes. */
  private static void awaitNode(int index) {
    try (redis.clients.jedis.RedisClient client =
        redis.clients.jedis.RedisClient.create("localhost", PORT + index)) {
      incrementManyKeys(i -> client.incr("founded" + i));
    }
  }

  private static void serve(int index) {
    try {
      PROCESSES[index] =
          NodeProcess.serve(
              directory.resolve("n" + index + ".conf"),
              Map.of(),
              directory.resolve("n" + index + ".err"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterAll
  static void stop() {
    Arrays.stream(PROCESSES).filter(Objects::nonNull).forEach(NodeProcess::close);
  }

  @Test
  @Order(1)
  void nonClusterJedisClientCanReadAndWriteThroughASingleNodeOfACluster() {
    try (redis.clients.jedis.RedisClient client =
        redis.clients.jedis.RedisClient.create("localhost", PORT)) {
      client.set("jedis", "1", SetParams.setParams().nx().ex(100));
      assertThat(client.incr("jedis")).isEqualTo(2);
      assertThat(client.ttl("jedis")).isBetween(90L, 100L);
      assertThat(client.persist("jedis")).isEqualTo(1);
      List<Response<Long>> counted = new ArrayList<>();
      try (Pipeline pipeline = client.pipelined()) {
        for (int i = 0; i < 100; i++) {
          counted.add(pipeline.incrBy("jedis", 10));
        }
      }
      assertThat(counted.get(99).get()).isEqualTo(1_002);
      assertThat(client.getDel("jedis")).isEqualTo("1002");
    }
  }

  @Test
  @Order(1)
  void nonClusterLettuceClientCanReadAndWriteThroughASingleNodeOfACluster() {
    RedisClient client = RedisClient.create(RedisURI.create("localhost", PORT));
    try (StatefulRedisConnection<String, String> connection = client.connect()) {
      RedisCommands<String, String> commands = connection.sync();
      assertThat(commands.set("lettuce", "1", SetArgs.Builder.px(100_000))).isEqualTo("OK");
      assertThat(commands.append("lettuce", "0")).isEqualTo(2);
      assertThat(commands.pttl("lettuce")).isBetween(90_000L, 100_000L);
      assertThat(commands.expire("lettuce", Duration.ofSeconds(-1))).isTrue();
      assertThat(commands.exists("lettuce")).isZero();
    } finally {
      client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
    }
  }

  @Test
  @Order(1)
  void clusterClientCountsEachKeyOnce() {
    RedisClusterClient client = RedisClusterClient.create(RedisURI.create("localhost", PORT));
    try (StatefulRedisClusterConnection<String, String> connection = client.connect();
        Jedis plain = new Jedis("localhost", PORT)) {
      var commands = connection.sync();
      for (int i = 0; i < 100; i++) {
        commands.set("counted" + i, "1");
      }

      assertThat(commands.keys("counted*")).hasSize(100);
      assertThat(ScanIterator.scan(commands, ScanArgs.Builder.matches("counted*")).stream())
          .hasSize(100);
      assertThat(commands.dbsize()).isEqualTo(plain.dbSize());
    } finally {
      client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
    }
  }

  /** Linux lets a client use any address of 127.0.0.0/8. */
  @Test
  @Order(1)
  @EnabledOnOs(OS.LINUX)
  void nodesAgreeOnTheMasterOfAHostAndSpreadDifferentHosts() throws Exception {
    Awaits.until(
        "several masters, on which all nodes agree",
        () -> {
          Set<Integer> masters = new HashSet<>();
          for (int host = 1; host <= 20; host++) {
            String address = "127.0.0." + host;
            int master = master(0, address);
            if (master != master(1, address) || master != master(2, address)) {
              return false;
            }
            masters.add(master);
          }
          return masters.size() > 1;
        });
  }

  /** Slow, because the other nodes must wait for an election timeout. */
  @Test
  @Order(2)
  @Tag("campaign")
  void redisClusterClientsFailOverWhenANodeIsKilled() throws Exception {
    int master = master(0, "127.0.0.1");
    assertClientsFailOver(PROCESSES[master]::kill);
    serve(master);
    awaitNode(master);
  }

  @Test
  @Order(3)
  void redisClusterClientsFailOverWhenANodeShutsDown() throws Exception {
    assertClientsFailOver(PROCESSES[master(0, "127.0.0.1")]::stop);
  }

  /** Returns the index of the master that a node shows to the cluster clients at an address. */
  private static int master(int node, String client) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", PORT + node, InetAddress.getByName(client), 0);
        Jedis plain = new Jedis(() -> socket)) {
      Partitions nodes = ClusterPartitionParser.parse(plain.clusterNodes());
      return nodes.getMasterBySlot(0).getUri().getPort() - PORT;
    }
  }

  private static void assertClientsFailOver(Callable<Integer> stopNode) throws Exception {
    ClusterTopologyRefreshOptions refresh =
        ClusterTopologyRefreshOptions.builder()
            .adaptiveRefreshTriggersTimeout(Duration.ofMillis(100))
            .build();
    RedisClusterClient lettuce = RedisClusterClient.create(RedisURI.create("localhost", PORT));
    lettuce.setOptions(ClusterClientOptions.builder().topologyRefreshOptions(refresh).build());
    try (redis.clients.jedis.RedisClusterClient jedis =
            redis.clients.jedis.RedisClusterClient.create(new HostAndPort("localhost", PORT));
        StatefulRedisClusterConnection<String, String> connection = lettuce.connect()) {
      connection.setTimeout(Duration.ofSeconds(2));
      LongUnaryOperator byJedis = i -> jedis.incr("jedis" + i);
      LongUnaryOperator byLettuce = i -> connection.sync().incr("lettuce" + i);
      incrementManyKeys(byJedis, byLettuce);
      stopNode.call();
      incrementManyKeys(byJedis, byLettuce);
    } finally {
      lettuce.shutdown(Duration.ZERO, Duration.ofSeconds(5));
    }
  }

  /** Increments keys in many hash slots with each client, and retries until all succeed. */
  private static void incrementManyKeys(LongUnaryOperator... clients) {
    long began = System.nanoTime();
    for (LongUnaryOperator client : clients) {
      int succeeded = 0;
      while (succeeded < 50) {
        try {
          assertThat(client.applyAsLong(succeeded)).isPositive();
          succeeded++;
        } catch (RuntimeException e) {
          // Each client throws its own exception types until it has failed over.
          if (System.nanoTime() - began > TIMEOUT_NANOS) {
            throw e;
          }
        }
      }
    }
  }
}
