package dev.quoin.kv.cli.dev;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.UpgradeStatus;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts, lost disks, wrong clocks and limits, on nodes with real files and sockets. */
@Tag("campaign")
@Timeout(240)
final class RealClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private static void awaitAllReplicas(LocalNodes nodes) throws Exception {
    Awaits.until(
        "all replicas to be current", () -> UpgradeStatus.of(nodes.client.admin()).canStop());
  }

  @Test
  void watchResumedAfterARollingRestartDeliversEveryMissedChange() throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory, 3, 0, Map.of())) {
      Keyspace orders = nodes.client.keyspace("orders");
      orders.put(utf8("first"), utf8("v"));
      String token;
      try (Watch watch = orders.watch(KeyRange.all())) {
        token = watch.token();
      }
      List<String> written = new ArrayList<>();
      for (int node = 0; node < 3; node++) {
        written.add("before-" + node);
        orders.put(utf8("before-" + node), utf8("v"));
        nodes.stop(node);
        written.add("during-" + node);
        orders.put(utf8("during-" + node), utf8("v"));
        nodes.start(node);
        awaitAllReplicas(nodes);
      }
      try (Watch watch = orders.watch(KeyRange.all(), WatchOptions.DEFAULT.from(token))) {
        for (String key : written) {
          assertThat(watch.next(TIMEOUT).orElseThrow().key()).isEqualTo(utf8(key));
        }
      }
    }
  }

  @Test
  void watchRequestingPreviousValuesDeliversEveryMegabyteSizedUpdateOn12Shards() throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory, 1, 0, Map.of("QUOIN_CLUSTER_SHARDS", "12"))) {
      Keyspace files = nodes.client.keyspace(Kv.DEFAULT_KEYSPACE);
      ShardMap map = nodes.client.admin().map();
      Map<Long, Bytes> keyByShard = new HashMap<>();
      for (int i = 0; keyByShard.size() < 12; i++) {
        keyByShard.putIfAbsent(
            map.shard(map.keyspace(Kv.DEFAULT_KEYSPACE), utf8("k" + i)).group(), utf8("k" + i));
      }
      Bytes value = Bytes.copyOf(new byte[1_000_000]);
      keyByShard.values().forEach(key -> files.put(key, value));
      try (Watch watch = files.watch(KeyRange.all(), WatchOptions.DEFAULT.withPrevious())) {
        keyByShard.values().forEach(key -> files.put(key, value));
        List<Bytes> changed = new ArrayList<>();
        while (changed.size() < 12) {
          changed.add(watch.next(TIMEOUT).orElseThrow().key());
        }
        assertThat(changed).containsExactlyInAnyOrderElementsOf(keyByShard.values());
      }
    }
  }

  @Test
  void rocksDbClusterRelyingOnTheRaftLogKeepsAcknowledgedWritesAfterSigkill() throws Exception {
    List<DevNode> layout = DevNode.writeConfigs(directory, 3, "rocks", 0, DevSecurity.NONE);
    Map<String, String> settings = Map.of("QUOIN_CLUSTER_SHARDS", "2");
    for (DevNode node : layout) {
      Files.writeString(
          node.config(),
          Files.readString(node.config()) + "quoin.store.settings.external-log = true\n");
    }
    for (int restarts = 0; restarts < 2; restarts++) {
      List<NodeProcess> processes = new ArrayList<>();
      try (Kv client =
          KvClient.builder()
              .transport(NettyTransport.client())
              .timeout(Duration.ofSeconds(90))
              .endpoints("localhost:" + layout.get(0).port())
              .build()) {
        for (DevNode node : layout) {
          processes.add(
              NodeProcess.serve(node.config(), settings, directory.resolve(node.name() + ".err")));
        }
        Keyspace keyspace = client.keyspace(Kv.DEFAULT_KEYSPACE);
        for (int i = 0; i < 50; i++) {
          assertThat(keyspace.increment(utf8("k" + i), 1)).isEqualTo(restarts + 1);
        }
      } finally {
        for (NodeProcess process : processes) {
          process.kill();
        }
      }
    }
  }

  @Test
  void maxKeyspaceCountHoldsUnderConcurrentCreationAndDoesNotPreventLocking() throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory, 3, 0, Map.of("QUOIN_STORE_KEYSPACES", "4"))) {
      List<CompletableFuture<Boolean>> writes =
          IntStream.range(0, 30)
              .mapToObj(i ->
                  nodes
                      .client
                      .keyspace("k" + i)
                      .async()
                      .put(utf8("a"), utf8("1"))
                      .handle((version, failure) -> failure == null))
              .toList();
      assertThat(writes).filteredOn(CompletableFuture::join).hasSize(3);
      assertThat(nodes.client.keyspaces()).hasSize(4);
      try (Lease lease = nodes.client.lease(TIMEOUT);
          Hold hold = lease.lock("first").lock(TIMEOUT)) {
        assertThat(hold.isValid()).isTrue();
      }
    }
  }

  @Test
  void raftGroupWithoutAMajorityDoesNotBlockRepairOfOtherGroups() throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory, 5, 0, Map.of("QUOIN_CLUSTER_SHARDS", "6"))) {
      awaitAllReplicas(nodes);
      List<ShardMap.Shard> groups =
          nodes.client.admin().map().pools().values().stream()
              .flatMap(pool -> pool.shards().stream())
              .toList();
      List<String> catalog =
          groups.stream().filter(group -> group.group() == 0).findFirst().orElseThrow().replicas();
      List<String> lost =
          groups.stream()
              .flatMap(group ->
                  Stream.of(group.replicas().subList(0, 2), group.replicas().subList(1, 3)))
              .filter(pair -> !catalog.containsAll(pair))
              .findFirst()
              .orElseThrow();
      List<Integer> indexes =
          lost.stream().map(name -> Integer.parseInt(name.substring(1)) - 1).toList();
      indexes.forEach(nodes::stop);
      for (String name : lost) {
        Files.move(directory.resolve(name), directory.resolve("lost-" + name));
      }
      indexes.forEach(nodes::start);
      for (ShardMap.Shard group : groups) {
        if (!group.replicas().containsAll(lost)) {
          Awaits.until(
              "three replicas of group " + group.group(),
              () ->
                  nodes.client.admin().replicas().values().stream()
                          .flatMap(replicas -> replicas.orElse(List.of()).stream())
                          .filter(replica ->
                              replica.group() == group.group()
                                  && replica.role() != ReplicaStatus.Role.LEARNER)
                          .count()
                      >= 3);
        }
      }
      Awaits.until(
          "the stuck group to show",
          () -> kv.run("status", "--endpoints", nodes.endpoints()).out().contains("no leader"));
    }
  }

  @Test
  void aClusterWhoseClocksWereADayAheadIsBackedUpAndRestored() throws Exception {
    Path backups = directory.resolve("backups");
    try (LocalNodes nodes = new LocalNodes(directory.resolve("old"), 3, 0, Map.of())) {
      Keyspace keyspace = nodes.client.keyspace(Kv.DEFAULT_KEYSPACE);
      nodes.clock.shiftWallTime(Duration.ofDays(1));
      Awaits.until(
          "a write in the future",
          () -> {
            try (Watch watch = keyspace.watch(KeyRange.all())) {
              keyspace.put(utf8("a"), utf8("1"));
              return watch
                  .next(TIMEOUT)
                  .orElseThrow()
                  .time()
                  .isAfter(Instant.now().plusSeconds(3_600));
            }
          });
      nodes.clock.shiftWallTime(Duration.ofDays(-1));
      keyspace.put(utf8("a"), utf8("2"));
      kv.succeed("backup", "create", "--to", backups, "--endpoints", nodes.endpoints());
      Instant moment;
      try (Backups place = Backups.open(backups)) {
        moment = place.windows().get(0).last();
      }
      kv.succeed(
          "restore",
          "--at",
          moment,
          "--from",
          backups,
          "--keyspace",
          "default",
          "--as",
          "copy",
          "--endpoints",
          nodes.endpoints());
      assertThat(nodes.client.keyspace("copy").get(utf8("a")).orElseThrow().value())
          .isEqualTo(utf8("2"));
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void locksAreGrantedAndWritesWithStaleTimestampsRejectedOverEachTransport(TransportKind kind)
      throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory, 1, 0, Map.of());
        ClientTransport transport = kind.client(null)) {
      nodes.client.admin().createPool("loose", PoolMode.EVENTUAL, 1, "");
      nodes.client.admin().createKeyspace("carts", "loose", RouteRule.whole());
      Endpoint endpoint =
          nodes.client.admin().map().nodes().get("n1").endpoints().get(transport.name());
      try (Kv client =
              KvClient.builder()
                  .transport(kind.client(null))
                  .endpoints(String.valueOf(endpoint))
                  .build();
          Lease lease = client.lease(TIMEOUT);
          Hold hold = lease.lock("a").lock(TIMEOUT)) {
        assertThat(hold.token())
            .as("a fencing token derived from the store's clock")
            .isGreaterThan(1L << 50);
        Keyspace carts = client.keyspace("carts");
        carts.batch(Batch.builder().put(utf8("a"), utf8("1")).build());
        carts.delete(utf8("a"));
      }
      long before = (System.currentTimeMillis() - 10_000) << 16;
      RequestContext late =
          RequestContext.until(System.nanoTime() + TIMEOUT.toNanos()).withStamp(before);
      try (Connection connection = transport.connect(endpoint, TIMEOUT).join()) {
        for (Request copy :
            List.of(
                new Request.Put("carts", utf8("a"), utf8("1"), PutOptions.ALWAYS),
                new Request.Batch("carts", Batch.builder().put(utf8("a"), utf8("1")).build()))) {
          assertThat(call(connection, late, copy)).isInstanceOf(Response.ConditionFailed.class);
        }
      }
      assertThat(nodes.client.keyspace("carts").get(utf8("a"))).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void writesResumeWhenTheKeyspaceThatFilledTheDiskIsDropped(String engine) throws Exception {
    // Reports a disk on which the engines have 100 MiB before it counts as full.
    ForwardingFiles disk =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public long usableBytes(Path path) {
            return (164L << 20) - bytesIn(directory.resolve("groups").toFile());
          }
        };
    String config =
        """
        quoin.store { engine = %s, data = "%s" }
        quoin.cluster { founders.node-1 = "localhost:%s", shards = 1 }
        quoin.listeners.main.endpoint = "localhost:0"
        """
            .formatted(engine, directory, FreePorts.next(1));
    if (engine.equals("mmap")) {
      // Segments are sparse files, which would count with their whole length here.
      config += "quoin.store.settings.segment-bytes = 4194304";
    }
    NodeParts parts = TestNodes.parts(Platform.system().withFiles(disk));
    try (Node node = Node.start(NodeConfig.parse(config, "test", Map.of()), parts);
        KvClient client = TestNodes.client(node)) {
      Random random = new Random(1);
      byte[] value = new byte[500_000];
      while (tryPut(
          client.keyspace("events"), utf8("k" + random.nextLong()), Bytes.copyOf(value))) {
        random.nextBytes(value);
      }
      client.admin().dropKeyspace("events");
      Awaits.until(
          "a put to succeed",
          () -> tryPut(client.keyspace(Kv.DEFAULT_KEYSPACE), utf8("a"), utf8("1")));
    }
  }

  private static Response call(Connection connection, RequestContext context, Request request) {
    CompletableFuture<Response> answer = new CompletableFuture<>();
    connection.call(
        context,
        request,
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            answer.complete(response);
          }

          @Override
          public void failed(KvException failure) {
            answer.completeExceptionally(failure);
          }
        });
    return answer.join();
  }

  private static boolean tryPut(Keyspace keyspace, Bytes key, Bytes value) {
    try {
      keyspace.put(key, value);
      return true;
    } catch (KvException e) {
      assertThat(e.code()).as("%s", e).isEqualTo(ErrorCode.NO_SPACE);
      return false;
    }
  }

  /** Unlike {@link Files#walk}, tolerates files that vanish meanwhile. */
  private static long bytesIn(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(RealClusterTest::bytesIn).sum();
  }

  /** Set {@code -Dquoin.lease.entries=100000} for the documented size. */
  @Test
  void leaseKeepsAllItsEntriesUnchangedWhenAShardLeaderStops() throws Exception {
    int entries = Integer.getInteger("quoin.lease.entries", 2_000);
    Duration time = Duration.ofSeconds(10);
    try (LocalNodes nodes = new LocalNodes(directory, 3, 0, Map.of());
        Lease lease = nodes.client.lease(time)) {
      Keyspace keyspace = nodes.client.keyspace(Kv.DEFAULT_KEYSPACE);
      int threads = 50;
      IntStream.range(0, threads)
          .mapToObj(first ->
              CompletableFuture.runAsync(
                  () -> {
                    for (int i = first; i < entries; i += threads) {
                      lease.put(Kv.DEFAULT_KEYSPACE, utf8("e" + i), utf8("v"));
                    }
                  },
                  Platform.system().scheduler()::execute))
          .toList()
          .forEach(CompletableFuture::join);
      try (Watch watch = keyspace.watch(KeyRange.all())) {
        ShardMap map = nodes.client.admin().map();
        String leader = map.shard(map.keyspace(Kv.DEFAULT_KEYSPACE), utf8("e0")).leader();
        nodes.stop(Integer.parseInt(String.valueOf(leader).substring(1)) - 1);
        assertThat(watch.next(time.plusSeconds(2)))
            .as("a change within one lease period")
            .isEmpty();
      }
      assertThat(lease.isValid()).isTrue();
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(entries);
    }
  }

  @Test
  void keyspaceCreateAndDropAreVisibleAsSoonAsTheyReturn() throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory, 3, 0, Map.of())) {
      for (int i = 0; i < 30; i++) {
        nodes.client.admin().createKeyspace("k" + i, "", RouteRule.whole());
        assertThat(nodes.client.admin().map().keyspaces()).containsKey("k" + i);
        nodes.client.admin().dropKeyspace("k" + i);
        assertThat(nodes.client.keyspaces()).doesNotContain("k" + i);
      }
    }
  }
}
