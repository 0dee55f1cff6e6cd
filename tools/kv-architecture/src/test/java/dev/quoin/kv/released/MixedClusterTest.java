package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Route;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.UpgradeStatus;
import dev.quoin.kv.cluster.ComparisonProgress;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests rolling upgrades and rollbacks: nodes and clients of the latest release and of this build
 * work together in one cluster, with TLS, peer TLS and users.
 */
@Tag("integration")
@Tag("compatibility")
final class MixedClusterTest {

  private static final int NODES = 3;
  private static final int ENTRIES = 50;

  /** How many nodes are upgraded and rolled back under load; all three take twice as long. */
  private static final int REPLACED = Integer.getInteger("quoin.upgrade.nodes", 1);

  @TempDir Path directory;
  private final Release release = Release.LATEST;

  private SecureSetup security;
  private final int port = FreePorts.next(2 * NODES);
  private final Process[] old = new Process[NODES];
  private final Map<Integer, Node> current = new HashMap<>();

  @BeforeEach
  void createCertificates() throws IOException {
    security = new SecureSetup(directory.resolve("certs")).create();
  }

  @AfterEach
  void stop() {
    current.values().forEach(Node::close);
    for (Process process : old) {
      if (process != null) {
        process.destroyForcibly();
      }
    }
  }

  @Test
  void rollingUpgradeKeepsDataReadableByOldAndNewClients() throws Exception {
    for (int node = 1; node < NODES; node++) {
      startOld(node);
    }
    startCurrent(0);
    awaitLogins();
    try (KvClient kv = connect()) {
      Keyspace keyspace = kv.keyspace("default");
      exchange(keyspace, "a");
      readOneShardAtOneInstant(kv);
      if (!hasLatestLevel()) {
        // The request goes to each node in turn, and an old node would accept it.
        for (int attempt = 0; attempt < NODES; attempt++) {
          assertThatThrownBy(kv.admin()::finishUpgrade).hasMessageContaining("older release");
        }
      }
      for (int node = 1; node < NODES; node++) {
        end(old[node]);
        startCurrent(node);
        exchange(keyspace, "after-" + node + "-");
      }
      await(kv, UpgradeStatus::canFinish);
      kv.admin().finishUpgrade();
      assertThat(await(kv, UpgradeStatus::isFinished).featureLevel())
          .isEqualTo(Feature.LATEST_LEVEL);
      readOneShardAtOneInstant(kv);
      assertThat(TransferLoad.attemptsBesideACredit(kv)).isOne();
      kv.createKeyspace("readings", Route.tuple());
      exchange(keyspace, "beside-tuples-");
      for (String prefix : List.of("a", "after-1-", "after-2-")) {
        check(keyspace, "new-" + prefix);
        check(keyspace, "old-" + prefix);
      }
    }
  }

  @Test
  void limitsCanBeRaisedOnceAClusterOfALowerLevelHasRaisedItself() throws Exception {
    startWithAnUnfinishedUpgrade();
    try (KvClient kv = connect()) {
      await(kv, UpgradeStatus::canStop);
      Path output = directory.resolve("load.log");
      Process oldLoad =
          release.run(UpgradeLoad.class, output, endpoints(), "old", "" + UpgradeLoad.PACE_MILLIS);
      try (UpgradeLoad load = new UpgradeLoad(endpoints(), "new", UpgradeLoad.PACE_MILLIS)) {
        awaitFirstWrites(kv.keyspace("default"));
        kv.admin().createKeyspace("paths", "default", RouteRule.whole());
        assertThatThrownBy(() -> kv.raiseLimits("paths", 4096, 0))
            .isInstanceOfSatisfying(
                KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
        for (int node = 0; node < NODES; node++) {
          replaceNode(kv, load, node);
          useLongBounds(kv, node);
        }
        CurrentFeatures.awaitMinimumLevel(kv);
        assertThat(kv.raiseLimits("paths", 4096, 0).keyBytes()).isEqualTo(4096);

        Path log = directory.resolve("client.log");
        Process client = release.run(LongKeysClient.class, log, endpoints());
        assertThat(client.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(client.exitValue()).as(Files.readString(log)).isZero();
        end(oldLoad);
        assertThat(oldLoad.exitValue()).as(Files.readString(output)).isZero();
      } finally {
        oldLoad.destroyForcibly();
      }
      assertReplicasAgree(kv);
    }
  }

  private void assertReplicasAgree(KvClient kv) throws InterruptedException {
    kv.admin().compareReplicas("n0");
    ComparisonProgress progress =
        poll(
            () -> current.get(0).cluster().comparison().orElseThrow(),
            now -> now.verdicts().size() == now.shards());
    assertThat(progress.verdicts().values())
        .isNotEmpty()
        .allMatch(it -> it.kind() == Verdict.Kind.EQUAL);
  }

  /** Nodes of both builds must agree on long bounds, below their feature level and at it. */
  private void useLongBounds(KvClient all, int node) {
    String certs = ClusterAddress.parse(endpoints()).certs();
    Bytes longest = utf8("x".repeat(480));
    KeyRange range = KeyRange.of(utf8("w".repeat(600)), utf8("x".repeat(600)));
    try (KvClient kv = new ClusterAddress("localhost:" + (port + node), certs).client().build();
        Watch watch = kv.keyspace("paths").watch(range)) {
      all.keyspace("paths").put(longest, utf8("1"));
      assertThat(watch.next(Duration.ofSeconds(30)).orElseThrow().key()).isEqualTo(longest);
      Keyspace paths = kv.keyspace("paths");
      assertThat(paths.scan(Scan.range(range)).entries()).hasSize(1);
      long inSnapshot = kv.read(Set.of("paths"), view -> view.count("paths", range));
      long inTransaction = kv.transact(tx -> tx.stream("paths", Scan.range(range)).count());
      assertThat(List.of(inSnapshot, inTransaction, paths.count(range), paths.deleteRange(range)))
          .containsOnly(1L);
    }
  }

  @Test
  void oldAndNewClientsAndNodesAcceptTokensWithAndWithoutAHistory() throws Exception {

    for (int node = 1; node < NODES; node++) {
      startOld(node);
    }
    startCurrent(0);
    awaitLogins();
    long history;
    WatchToken token;
    try (KvClient kv = connect()) {
      kv.keyspace("default").put(utf8("first"), utf8("1"));
      await(kv, UpgradeStatus::canStop);
      history = ReadToken.historyOf(kv.admin().map().clusterId());
      try (Watch watch = kv.keyspace("default").watch(KeyRange.all())) {
        token = WatchToken.parse(watch.token());
      }
    }
    Path file = directory.resolve("token");
    Path output = directory.resolve("client.log");
    for (boolean isNamed : new boolean[] {false, true}) {
      for (boolean isOld : new boolean[] {false, true}) {
        Map<Long, Long> positions = new HashMap<>(token.positions().seen());
        positions.compute(
            ReadToken.HISTORY_GROUP, (group, named) -> isNamed ? Long.valueOf(history) : null);
        Files.writeString(file, new WatchToken(token.keyspace(), new ReadToken(positions)).text());
        String[] arguments = {endpoints(), isNamed + "-" + isOld + "-", file.toString()};
        if (isOld) {
          Process client = release.run(TokenClient.class, output, arguments);
          assertThat(client.waitFor(60, TimeUnit.SECONDS)).isTrue();
          assertThat(client.exitValue()).as(Files.readString(output)).isZero();
        } else {
          TokenClient.main(arguments);
        }
        token = WatchToken.parse(Files.readString(file));
        assertThat(token.positions().history())
            .isIn(isNamed ? List.of(history) : List.of(history, ReadToken.NO_HISTORY));
      }
    }
  }

  @Test
  @SuppressWarnings("try") // The transfers only need closing.
  void noClientCallFailsDuringARollingUpgradeItsRollbackAndTheNextUpgrade() throws Exception {
    for (int node = 0; node < NODES; node++) {
      startOld(node);
    }
    awaitLogins();
    try (KvClient kv = connect()) {
      await(kv, UpgradeStatus::canStop);
      Path output = directory.resolve("load.log");
      Process oldLoad =
          release.run(UpgradeLoad.class, output, endpoints(), "old", "" + UpgradeLoad.PACE_MILLIS);
      try (UpgradeLoad load = new UpgradeLoad(endpoints(), "new", UpgradeLoad.PACE_MILLIS);
          TransferLoad transfers = new TransferLoad(kv)) {
        awaitFirstWrites(kv.keyspace("default"));

        replaceNodes(kv, load);
        boolean canFinish = hasLatestLevel() || REPLACED == NODES;
        assertThat(
                await(kv, now -> now.featureLevel() > 0 && now.canFinish() == canFinish)
                    .featureLevel())
            .isEqualTo(release.featureLevel);
        useOtherFeatures(kv);
        replaceNodes(kv, load);
        replaceNodes(kv, load);
        end(oldLoad);
        assertThat(oldLoad.exitValue()).as(Files.readString(output)).isZero();
        System.out.print(Files.readString(output));
      } finally {
        oldLoad.destroyForcibly();
      }
    }
  }

  @Test
  void noClientCallFailsDuringARollingUpgradeOfAClusterWhoseLastUpgradeWasNotFinished()
      throws Exception {
    startWithAnUnfinishedUpgrade();
    try (KvClient kv = connect()) {
      Path output = directory.resolve("load.log");
      Process oldLoad =
          release.run(UpgradeLoad.class, output, endpoints(), "old", "" + UpgradeLoad.PACE_MILLIS);
      try (UpgradeLoad load = new UpgradeLoad(endpoints(), "new", UpgradeLoad.PACE_MILLIS)) {
        awaitFirstWrites(kv.keyspace("default"));
        for (int node = 0; node < NODES; node++) {
          replaceNode(kv, load, node);
        }
        CurrentFeatures.awaitMinimumLevel(kv);
        replaceNode(kv, load, 0);
        useOtherFeatures(kv);
        end(oldLoad);
        assertThat(oldLoad.exitValue()).as(Files.readString(output)).isZero();
      } finally {
        oldLoad.destroyForcibly();
      }
    }
  }

  /** Starts the latest release on an older cluster, which it leaves below its own level. */
  private void startWithAnUnfinishedUpgrade() throws Exception {
    for (int node = 0; node < NODES; node++) {
      start(Release.SIXTH, node);
    }
    Process founder =
        Release.SIXTH.run(
            OldClient.class, directory.resolve("founder.log"), endpoints(), "a", "a", "1");
    assertThat(founder.waitFor()).as(Files.readString(directory.resolve("founder.log"))).isZero();
    for (int node = 0; node < NODES; node++) {
      end(old[node]);
    }
    for (int node = 0; node < NODES; node++) {
      startOld(node);
    }
    awaitLogins();
    try (KvClient kv = connect()) {
      UpgradeStatus status =
          await(kv, now -> now.canStop() && now.featureLevel() > Release.SIXTH.featureLevel);
      assertThat(status.featureLevel()).isLessThan(release.featureLevel);
    }
  }

  /** Each new keyspace lands on the next shard, so old and new nodes lead and coordinate. */
  private static void readOneShardAtOneInstant(Kv kv) {
    for (int i = 0; i < NODES; i++) {
      String name = "single-" + i;
      kv.keyspace(name).put(utf8("k"), utf8("v"));
      for (int attempt = 0; attempt < NODES; attempt++) {
        long inTransaction = kv.transact(tx -> tx.stream(name, Scan.all()).count());
        long inSnapshot = kv.read(Set.of(name), view -> view.count(name, KeyRange.all()));
        assertThat(List.of(inTransaction, inSnapshot)).containsOnly(1L);
      }
    }
  }

  /** Waits until every node listens and has loaded the first user. */
  private void awaitLogins() throws InterruptedException {
    String certs = ClusterAddress.parse(endpoints()).certs();
    for (int node = 0; node < NODES; node++) {
      try (KvClient kv = new ClusterAddress("localhost:" + (port + node), certs).client().build()) {
        poll(() -> failureOfLogin(kv), Optional::isEmpty);
      }
    }
  }

  private static Optional<KvException> failureOfLogin(KvClient kv) {
    try {
      kv.ping();
      return Optional.empty();
    } catch (KvException e) {
      return Optional.of(e);
    }
  }

  /**
   * Returns whether the release has today's feature level, so that any mix of nodes agrees on it.
   */
  private boolean hasLatestLevel() {
    return release.featureLevel == Feature.LATEST_LEVEL;
  }

  /** Nothing here may put a command into the log that the earlier build cannot read. */
  private void useOtherFeatures(KvClient kv) throws InterruptedException {
    // Leaves stale expiry records, whose removal goes through the log.
    for (int hours = 1; hours <= ENTRIES; hours++) {
      kv.keyspace("default")
          .put(utf8("renewed"), utf8("1"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(hours)));
    }
    try (Lease lease = kv.lease(Duration.ofSeconds(30));
        Hold hold = lease.lock("upgrade").lock(Duration.ofSeconds(30))) {
      lease.put("default", utf8("leased"), utf8("1"));
      assertThat(hold.token()).isPositive();
    }
    assertThat(kv.keyspace("default").get(utf8("leased"))).isEmpty();
    kv.admin().createPool("loose", PoolMode.EVENTUAL, 1, "");
    kv.admin().createKeyspace("carts", "loose", RouteRule.whole());
    kv.keyspace("carts").put(utf8("a"), utf8("1"));
    poll(() -> kv.keyspace("carts").get(utf8("a")), Optional::isPresent);
  }

  private void replaceNodes(KvClient kv, UpgradeLoad load) throws Exception {
    for (int node = 0; node < REPLACED; node++) {
      replaceNode(kv, load, node);
    }
  }

  /**
   * Restarts a node on the build that it does not run now, as docs/guides/maintenance.md describes.
   */
  private void replaceNode(KvClient kv, UpgradeLoad load, int node) throws Exception {
    Node running = current.remove(node);
    if (running == null) {
      end(old[node]);
      startCurrent(node);
    } else {
      running.close();
      startOld(node);
    }
    long writes = load.writes() + UpgradeLoad.CLIENTS / 5;
    UpgradeStatus status = await(kv, now -> now.canStop() && load.writes() >= writes);
    if (!current.isEmpty() && current.size() < NODES) {
      assertThat(status.canFinish()).as("%s", status).isEqualTo(hasLatestLevel());
    }
  }

  private static void awaitFirstWrites(Keyspace keyspace) throws InterruptedException {
    for (int client = 0; client < UpgradeLoad.CLIENTS; client++) {
      for (String key : List.of("old" + client + "/0", "new" + client + "/0")) {
        poll(() -> keyspace.get(utf8(key)), Optional::isPresent);
      }
    }
  }

  private static UpgradeStatus await(KvClient kv, Predicate<UpgradeStatus> condition)
      throws InterruptedException {
    return poll(() -> UpgradeStatus.of(kv.admin()), condition);
  }

  private static <T> T poll(Supplier<T> source, Predicate<T> condition)
      throws InterruptedException {
    long began = System.nanoTime();
    for (T found = source.get(); ; found = source.get()) {
      if (condition.test(found)) {
        return found;
      }
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .as("time spent waiting; last value: %s", found)
          .isLessThan(Duration.ofSeconds(90));
      Thread.sleep(100);
    }
  }

  private static void end(Process process) throws IOException, InterruptedException {
    process.getOutputStream().close();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
  }

  private KvClient connect() {
    return ClusterAddress.parse(endpoints()).client().timeout(Duration.ofSeconds(30)).build();
  }

  /** A client of this build and one of the earlier build write, and read each other's entries. */
  private void exchange(Keyspace keyspace, String prefix) throws Exception {
    for (int i = 0; i < ENTRIES; i++) {
      keyspace.put(utf8("new-" + prefix + i), utf8("" + i));
    }
    Path output = directory.resolve("client.log");
    Process client =
        release.run(
            OldClient.class, output, endpoints(), "old-" + prefix, "new-" + prefix, "" + ENTRIES);
    assertThat(client.waitFor(60, TimeUnit.SECONDS)).isTrue();
    assertThat(client.exitValue()).as(Files.readString(output)).isZero();
    check(keyspace, "old-" + prefix);
  }

  private static void check(Keyspace keyspace, String prefix) {
    for (int i = 0; i < ENTRIES; i++) {
      assertThat(keyspace.get(utf8(prefix + i)).orElseThrow().value()).isEqualTo(utf8("" + i));
    }
  }

  private void startOld(int node) throws IOException {
    start(release, node);
  }

  private void start(Release build, int node) throws IOException {
    old[node] = build.run(OldNode.class, directory.resolve(node + ".log"), config(node).toString());
  }

  private void startCurrent(int node) throws IOException {
    current.put(node, Node.start(NodeConfig.read(config(node), Map.of())));
  }

  private Path config(int node) throws IOException {
    List<String> founders = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      founders.add("n%d = \"localhost:%d\"".formatted(i, port + NODES + i));
    }
    String text =
        """
        quoin {
          node.name = n%d
          cluster { founders { %s }, shards = 3 }
          store { engine = mmap, data = "%s" }
          listeners { main { endpoint = "localhost:%d" } }
        }
        """
            .formatted(
                node, String.join(", ", founders), directory.resolve("n" + node), port + node);
    return Files.writeString(
        directory.resolve("n" + node + ".conf"), text + security.settings(List.of("main")));
  }

  private String endpoints() {
    List<String> endpoints = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      endpoints.add("localhost:" + (port + i));
    }
    return String.join(",", endpoints) + "@" + security.certs();
  }
}
