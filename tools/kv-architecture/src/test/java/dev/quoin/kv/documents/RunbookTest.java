package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.cli.Commands;
import dev.quoin.kv.cli.Commands.Result;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.PermanentFailureException;
import dev.quoin.kv.records.QueueCounts;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.released.Release;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes each failure of the runbook, runs the commands of its entry as they stand there, and
 * checks the promised result. Only file names and endpoints are replaced, and credentials added.
 * Entry 4 has {@link MistakeRunbookTest}.
 */
@Tag("campaign")
final class RunbookTest {
  private static final Path RUNBOOK = Path.of("docs/guides/operations.md");
  private static final List<String> PATHS =
      List.of("/backups/shop", "old/n1", "recovered", "restored", "certs/ca.pem");
  private static final String ASKS_NODES =
      "(status|node|pool|move|shard|scan|keyspace|queue|table|upgrade|put|get|backup create|restore .*--keyspace).*";

  @TempDir Path directory;
  private RunbookCluster cluster;

  /** The commands of the current entry that have not run yet. */
  private final Deque<String> remaining = new ArrayDeque<>();

  @BeforeEach
  void createCluster() throws IOException {
    cluster = new RunbookCluster(directory);
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void everyRunbookEntryHasATest() {
    assertThat(Manual.CURRENT.lines(RUNBOOK))
        .filteredOn(line -> line.matches("## \\d+\\. .*"))
        .hasSize(19);
  }

  @Test
  void documentedProceduresShowABacklogAndRepairDeadLetters() throws Exception {
    open(17, "");
    try (KvClient client = cluster.client()) {
      WorkQueue<String> mails = RecordStore.of(client, "shop").queue("mails", Codec.utf8());
      mails.addIfAbsent("19a5f3c2e1b00000c41d7e02a9b35f68", "nobody");
      mails.add("ann");
      assertThat(next()).contains("mails", "2 due");
      try (Workers _ =
          mails.start(
              1,
              job -> {
                throw new PermanentFailureException("the mail server refused");
              })) {
        Awaits.until(() -> mails.status().dead() == 2);
      }
      read(18);
      assertThat(next()).contains("the mail server refused");
      next();
      next();
      assertThat(mails.counts()).isEqualTo(new QueueCounts(1, 0, 0));
    }
    assertDone();
  }

  @Test
  void documentedProcedureDropsTheIndexOfAReleaseThatWasRolledBack() throws Exception {
    open(19, "");
    try (KvClient client = cluster.client()) {
      RecordStore shop = RecordStore.of(client, "shop");
      Index<String, String> customer = Index.of("customer", String.class, (String row) -> row);
      shop.table("orders", Long.class, Codec.utf8(), customer).put(1L, "ann");
      shop.table("orders", Long.class, Codec.utf8()).put(2L, "bob");
    }
    assertThat(next()).contains("catching-up");
    next();
    assertThat(succeed("table list")).contains("dropped");
    assertDone();
  }

  /** {@code DifferingReplicasTest} in kv-cli causes the differences, on each engine. */
  @Test
  void documentedProcedureComparesTheReplicas() throws Exception {
    open(16, "");
    repeatNext(result -> result.code() == 0 && result.text().contains("are equal"));
    assertDone();
  }

  @Test
  void documentedProcedureRestoresAStoppedNode() throws Exception {
    open(1, "");
    cluster.stop(2);
    succeed("put later 2");
    assertThat(runCommand("status").text()).contains("node n2 does not answer");
    next();
    assertThat(remaining.remove()).isEqualTo("server --config quoin.conf");
    cluster.start(2, cluster.config(2));
    repeatNext(result -> result.code() == 0 && !result.text().contains("does not answer"));
    cluster.stop(1);
    assertThat(succeed("get later")).isEqualTo("2");
    assertDone();
  }

  @Test
  void documentedProcedureReplacesANodeThatLostItsDisk() throws Exception {
    open(2, "");
    cluster.stop(3);
    Files.move(directory.resolve("old/n3"), directory.resolve("lost"));
    cluster.start(3, cluster.config(3));
    repeat("upgrade check", result -> result.code() == 0);
    cluster.stop(2);
    cluster.start(4, cluster.configure(4, "old", ""));
    repeatNext(result -> result.code() == 0);
    next();
    repeatNext(result -> result.code() == 0);
    cluster.stop(1);
    assertDone();
  }

  @Test
  void documentedProcedureRecoversAClusterThatLostItsMajority() throws Exception {
    open(3, "");
    // The entry is on n1 once a majority that includes n1 has acknowledged a later write.
    cluster.stop(2);
    succeed("put user:1 Alice --keyspace users");
    cluster.stop(3);
    assertThat(runCommand("status --timeout 2").code()).isEqualTo(3);
    cluster.close();
    assertThat(next()).contains("(yes/no)");
    cluster.found("recovered", "");
    assertDone();
  }

  @Test
  void documentedProcedureRestoresALostClusterFromABackup() throws Exception {
    open(5, backups());
    awaitArchive();
    cluster.close();
    Files.move(directory.resolve("old"), directory.resolve("lost"));
    next();
    next();
    cluster.found("restored", "");
    assertDone();
  }

  @Test
  void documentedProcedureDropsAKeyspaceWhileTheDisksAreFull() throws Exception {
    open(6, "");
    succeed("put a 1 --keyspace old-events");
    cluster.diskFull = true;
    repeat("put b 1 --timeout 1", result -> result.text().contains("disk"));
    assertThat(succeed("get user:1 --keyspace users")).isEqualTo("Alice");
    next();
    next();
    assertThat(succeed("keyspace list")).doesNotContain("old-events");
    cluster.diskFull = false;
    repeat("put b 1", result -> result.code() == 0);
    assertDone();
  }

  @Test
  void documentedProcedureDiagnosesAndRepairsFailingBackups() throws Exception {
    Path blocker = Files.writeString(directory.resolve("backups"), "not a directory");
    open(7, backups());
    repeat("status", result -> result.text().contains("backup problem"));
    Files.delete(blocker);
    awaitArchive();
    next();
    next();
    next();
    repeat("status", result -> !result.text().contains("backup problem"));
    assertDone();
  }

  @Test
  void runbookCommandsForSlowCallsPrintKeyspaceRoutingAndRequestRates() throws Exception {
    open(8, "");
    succeed("keyspace create hot --route single");
    assertThat(next()).containsPattern("hot.*single");
    assertThat(next()).contains("rate");
    assertDone();
  }

  @Test
  void documentedProcedureReplacesAnExpiredCertificate() throws Exception {
    Path certs = directory.resolve("certs");
    succeed("certs create --force --days 1 --dir " + certs);

    read(9);
    cluster.found("old", "");
    repeat("status --ca certs/ca.pem", result -> result.code() == 0);
    replaceWithExpired(certs);
    repeat(
        "status --ca certs/ca.pem --timeout 2",
        result -> result.code() != 0 && result.text().contains("certificate"));
    assertThat(runCommand(remaining.element()).text()).contains("not valid now");
    succeed("certs create --force --dir " + certs);
    next();
    repeatNext(result -> result.code() == 0 && !result.text().contains("does not answer"));
    assertThat(remaining).isEmpty();
  }

  /** Issues a certificate whose one day of validity ended yesterday. */
  private void replaceWithExpired(Path certs) throws Exception {
    Path store = Files.copy(certs.resolve("ca.p12"), directory.resolve("expired.p12"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(
        List.of(
            "-genkeypair -storepass changeit -alias old -dname CN=node -keyalg EC -signer ca -startdate -2d -validity 1 -ext san=dns:localhost -keystore"
                .split(" ")));
    command.add(store.toString());
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    char[] password = "changeit".toCharArray();
    KeyStore keys = KeyStore.getInstance(store.toFile(), password);
    writePem(certs.resolve("node.key"), "PRIVATE KEY", keys.getKey("old", password).getEncoded());
    writePem(certs.resolve("node.pem"), "CERTIFICATE", keys.getCertificate("old").getEncoded());
  }

  private static void writePem(Path file, String label, byte[] content) throws IOException {
    Files.writeString(
        file,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(content)));
  }

  @Test
  void documentedProcedureFinishesAStuckUpgrade() throws Exception {
    read(10);
    List<Path> configs = Release.SECOND.unpackCluster(directory);
    for (int node = 1; node <= 3; node++) {
      Path config = configs.get(node - 1);
      List<String> listeners =
          NodeConfig.read(config, Map.of()).listeners().stream().map(ListenerConfig::name).toList();
      cluster.start(
          node,
          Files.writeString(
              config, Files.readString(config) + cluster.security.settings(listeners)));
    }
    repeatNext(
        result -> result.code() == 0 && result.text().matches("(?s).*ready to finish: +yes.*"));
    next();
    Awaits.until(
        () -> cluster.facts("cluster_feature_level").equals(cluster.facts("feature_level")));
    assertThat(remaining).isEmpty();
  }

  @Test
  void documentedProcedureRecoversAShardThatLostItsMajority() throws Exception {
    open(11, "");
    addFourthNode("");
    repeat("upgrade check", result -> result.code() == 0);
    List<String> catalog;
    ShardMap.Shard shard;
    try (KvClient client = cluster.client()) {
      Awaits.until("a shard on n4", () -> shardOutsideTheCatalog(client).isPresent());
      repeat("upgrade check", result -> result.code() == 0);
      catalog = shards(client, "catalog").get(0).replicas();
      shard = shardOutsideTheCatalog(client).orElseThrow();
    }
    assertThat(runCommand("shard recover --yes " + shard.group()).text())
        .contains("has a majority");
    assertThat(runCommand("shard recover --yes 99").text()).contains("not a shard");
    shard.replicas().stream()
        .sorted(Comparator.comparing(catalog::contains))
        .limit(2)
        .forEach(node -> cluster.stop(Integer.parseInt(node.substring(1))));
    repeatNext(result -> result.text().contains("no majority"));
    String recover = remaining.remove();
    for (long group : List.of(1L, 2L)) {
      repeat(
          recover.replace("7", "" + group),
          result ->
              (result.code() == 0 && result.text().contains("will be lost"))
                  || (group != shard.group() && result.text().contains("has a majority")));
    }
    for (int i = 0; i < 20; i++) {
      repeat("put key-" + i + " 1", result -> result.code() == 0);
    }
    assertDone();
  }

  @Test
  void documentedProcedureRecreatesAndRestoresAShardThatLostAllReplicas() throws Exception {
    open(15, backups());
    for (int node = 4; node <= 6; node++) {
      cluster.start(node, cluster.configure(node, "old", backups()));
      repeat("node add n" + node, result -> result.code() == 0);
    }
    succeed("keyspace drop users");
    succeed("pool create wide --shards 4");
    succeed("keyspace create users --pool wide");
    for (int i = 0; i < 40; i++) {
      succeed("put user:" + i + " Alice --keyspace users");
    }
    awaitArchive();
    List<ShardMap.Shard> before;
    List<String> catalog;
    try (KvClient client = cluster.client()) {
      Awaits.until("placement to settle", cluster::isSettled);
      before = shards(client, "wide");
      catalog = shards(client, "catalog").get(0).replicas();
    }
    ShardMap.Shard lost =
        before.stream()
            .filter(shard -> shard.replicas().stream().filter(catalog::contains).count() < 2)
            .findFirst()
            .orElseThrow();
    List<Integer> nodes =
        lost.replicas().stream().map(node -> Integer.parseInt(node.substring(1))).toList();
    Instant archived = Instant.ofEpochMilli(cluster.clock.wallMillis());
    awaitArchive();
    nodes.forEach(cluster::stop);
    next();
    String recover = remaining.remove().replace("7", "" + lost.group());
    assertThat(runCommand(recover.replace(" --force", "")).text()).contains("--force");
    repeat(recover, result -> result.code() == 0 && result.text().contains("recreated group"));
    for (int node : nodes) {
      cluster.start(node, cluster.config(node));
    }
    repeatNext(result -> result.code() == 0);
    long recreated;
    try (KvClient client = cluster.client()) {
      recreated = shards(client, "wide").get(before.indexOf(lost)).group();
      Awaits.until("the other shards", cluster::isSettled);
      assertThat(client.keyspace("users").count(KeyRange.all())).isBetween(1L, 39L);
      String restore =
          remaining
              .remove()
              .replace("--shard 9", "--shard " + recreated)
              .replaceFirst("--at \\S+", "--at " + archived);
      succeed(restore);
      assertThat(client.keyspace("users").count(KeyRange.all())).isEqualTo(40);
      assertThat(runCommand(restore).text()).contains("is not empty");
    }
    awaitArchive();
    assertDone();
  }

  private static List<ShardMap.Shard> shards(KvClient client, String pool) {
    return client.admin().map().pools().get(pool).shards();
  }

  private static Optional<ShardMap.Shard> shardOutsideTheCatalog(KvClient client) {
    List<String> catalog = shards(client, "catalog").get(0).replicas();
    return shards(client, "default").stream()
        .filter(shard ->
            shard.replicas().size() == 3
                && catalog.size() == 3
                && !catalog.containsAll(shard.replicas()))
        .findFirst();
  }

  private void addFourthNode(String settings) throws Exception {
    cluster.start(4, cluster.configure(4, "old", settings));
    repeat("node add n4", result -> result.code() == 0);
  }

  @Test
  void documentedProcedureRaisesTheQuotaOfAFullKeyspace() throws Exception {
    open(12, "");
    succeed("keyspace quota users 10");
    repeat("put b 1 --keyspace users", result -> result.text().contains("quota of 10 bytes"));
    repeat("status", result -> result.text().contains("keyspace users has reached its quota"));
    repeatNext(result -> result.text().matches("(?s).*users\\s+10\\s+\\d+.*"));
    next();
    repeat("put b 1 --keyspace users", result -> result.code() == 0);
    assertDone();
  }

  @Test
  void documentedProcedureCancelsAStuckShardSplitAndReplicaMove() throws Exception {
    open(13, "");
    cluster.holdNewReplicas();
    succeed("pool split default --no-wait");
    repeatNext(result -> result.text().contains("splitting into 4 shards"));
    next();
    cluster.releaseNewReplicas();
    repeat(
        "status",
        result -> !result.text().contains("split") && !result.text().contains("not serving"));
    cluster.holdNewReplicas();
    addFourthNode("");
    repeatNext(result -> result.text().contains("copying to n4"));
    String group =
        succeed("move list")
            .lines()
            .filter(line -> line.contains("copying"))
            .findFirst()
            .orElseThrow()
            .strip()
            .split("\\s", -1)[0];
    succeed(remaining.remove().replace("7", group));
    cluster.releaseNewReplicas();
    repeat("status", result -> result.text().contains("kv move resume"));
    next();
    repeat("status", result -> !result.text().contains("kv move resume"));
    assertDone();
  }

  @Test
  void documentedProcedureSpreadsReplicasOverAvailabilityZones() throws Exception {
    read(14);
    for (int node = 1; node <= 3; node++) {
      cluster.start(node, cluster.configure(node, "old", "node.zone = " + (node < 3 ? "a" : "b")));
    }
    repeat("put user:1 Alice --keyspace users", result -> result.code() == 0);
    repeat(
        "status",
        result ->
            result.text().contains("groups [0, 1, 2] would lose their majority with one zone"));
    cluster.start(4, cluster.configure(4, "old", "node.zone = c"));
    repeatNext(result -> result.code() == 0);
    repeatNext(result ->
        result.text().contains("zone c: n4")
            && !result.text().contains("would lose")
            && !result.text().contains("moving"));
    cluster.stop(1);
    cluster.stop(2);
    assertDone();
  }

  /** Reads an entry, starts a cluster, and writes the entry that {@link #assertDone} expects. */
  private void open(int entry, String settings) throws Exception {
    read(entry);
    cluster.found("old", settings);
    repeat("put user:1 Alice --keyspace users", result -> result.code() == 0);
  }

  private void read(int entry) {
    Manual.CURRENT.lines(RUNBOOK).stream()
        .dropWhile(line -> !line.startsWith("## " + entry + ". "))
        .skip(1)
        .takeWhile(line -> !line.startsWith("## "))
        .filter(line -> line.startsWith("kv "))
        .forEach(line -> remaining.add(line.substring(3).replaceFirst("#.*", "").strip()));
  }

  private void assertDone() throws Exception {
    assertThat(remaining).as("commands that the test left out").isEmpty();
    repeat("get user:1 --keyspace users", result -> result.text().equals("Alice"));
  }

  private String backups() {
    return "backup { to = \"%s\", log.interval = 200ms }"
        .formatted(directory.resolve("backups/shop"));
  }

  private void awaitArchive() throws Exception {
    Instant now = Instant.ofEpochMilli(cluster.clock.wallMillis());
    Awaits.until("a backup", () -> !cluster.facts("backup_latest").isEmpty());
    Awaits.until(
        "the archive",
        () ->
            cluster.facts("backup_archived_until").stream()
                .map(Instant::parse)
                .anyMatch(now::isBefore));
  }

  private String next() {
    return succeed(remaining.remove());
  }

  private void repeatNext(Predicate<Result> condition) throws Exception {
    repeat(remaining.remove(), condition);
  }

  private void repeat(String command, Predicate<Result> condition) throws Exception {
    AtomicReference<Result> last = new AtomicReference<>();
    try {
      Awaits.until(
          "kv " + command,
          () -> {
            last.set(runCommand(command));
            return condition.test(last.get());
          });
    } catch (AssertionError e) {
      throw new AssertionError("kv %s: %s".formatted(command, last.get()), e);
    }
  }

  private String succeed(String command) {
    Result result = runCommand(command);
    assertThat(result.code()).as("kv %s: %s", command, result.text()).isZero();
    return result.text();
  }

  private Result runCommand(String command) {
    List<String> words = new ArrayList<>();
    for (String word : command.split(" +", -1)) {
      if (word.equals("quoin.conf")) {
        words.add(cluster.config(2).toString());
      } else {
        words.add(PATHS.contains(word) ? directory + "/" + word : word);
      }
    }
    if (command.matches(ASKS_NODES)) {
      words.addAll(List.of("--endpoints", cluster.endpoints()));
      words.addAll(cluster.security.login());
      if (!words.contains("--ca")) {
        words.addAll(List.of("--ca", directory + "/certs/ca.pem"));
      }
    }
    return Commands.run("yes\nyes\n", words);
  }
}
