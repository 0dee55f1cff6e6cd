package dev.quoin.kv.cli.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Change;
import dev.quoin.kv.Codec;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Watch;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups, restores and recoveries of real clusters. */
@Tag("integration")
final class ClusterBackupTest {
  private static final int ACCOUNTS = 20;

  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  private Path backupDirectory() {
    return directory.resolve("backups");
  }

  private Map<String, String> scheduled() {
    return Map.of(
        "QUOIN_BACKUP_TO", backupDirectory().toString(), "QUOIN_BACKUP_LOG_INTERVAL", "200ms");
  }

  private Object[] restore(Object... options) {
    return new Object[] {"restore", "--from", backupDirectory(), options};
  }

  private static Map<String, String> content(Keyspace keyspace) {
    Map<String, String> all = new TreeMap<>();
    new ScanIterator(keyspace, Scan.all())
        .forEachRemaining(entry -> all.put(entry.key().toUtf8(), entry.value().toUtf8()));
    return all;
  }

  private static void transfer(Kv bank, Random random) {
    bank.transact(tx -> {
      int amount = 1 + random.nextInt(1_000);
      tx.increment(Kv.DEFAULT_KEYSPACE, utf8("account-" + random.nextInt(ACCOUNTS)), -amount);
      tx.increment(Kv.DEFAULT_KEYSPACE, utf8("account-" + random.nextInt(ACCOUNTS)), amount);
      return null;
    });
  }

  @Test
  @Tag("campaign")
  void pointInTimeRestoreIsExactDespiteClockSkewSplitsAndFailover() throws Exception {
    List<Change> history = new ArrayList<>();
    try (LocalNodes nodes = new LocalNodes(directory.resolve("old"), 3, 200, scheduled());
        Watch watch = nodes.client.keyspace(Kv.DEFAULT_KEYSPACE).watch(KeyRange.all())) {
      nodes.awaitAfter("backup_latest", Instant.EPOCH);
      AtomicBoolean ending = new AtomicBoolean();
      AtomicInteger transfers = new AtomicInteger();
      List<CompletableFuture<Void>> clients =
          IntStream.range(0, 4)
              .mapToObj(Random::new)
              .map(random ->
                  CompletableFuture.runAsync(
                      () -> {
                        while (!ending.get()) {
                          transfer(nodes.client, random);
                          transfers.incrementAndGet();
                        }
                      },
                      Platform.system().scheduler()::execute))
              .toList();
      Awaits.until(() -> transfers.get() > 200);
      kv.succeed("backup", "create", "--to", backupDirectory(), "--endpoints", nodes.endpoints());
      kv.succeed("pool", "split", "default", "--endpoints", nodes.endpoints());
      kv.succeed("pool", "split", "default", "--endpoints", nodes.endpoints());
      nodes.stop(nodes.awaitAfter("backup_archived_until", Instant.now()));
      nodes.awaitAfter("backup_archived_until", Instant.now());
      ending.set(true);
      clients.forEach(CompletableFuture::join);
      nodes.awaitAfter("backup_archived_until", Instant.now());
      Map<String, String> last = content(nodes.client.keyspace(Kv.DEFAULT_KEYSPACE));
      Map<String, String> watched = new TreeMap<>();
      while (!watched.equals(last)) {
        Change change = watch.next(Duration.ofSeconds(30)).orElseThrow();
        history.add(change);
        watched.put(change.key().toUtf8(), change.value().orElseThrow().toUtf8());
      }
    }
    Random random = new Random(4);
    try (Backups backups = Backups.open(backupDirectory());
        Kv scratch =
            EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("scratch"))))) {
      assertThat(backups.windows()).hasSize(1);
      for (int i = 0; i < 100; i++) {
        Instant moment = history.get(random.nextInt(history.size())).time().minusMillis(i % 2);
        Map<String, String> expected = new TreeMap<>();
        history.stream()
            .filter(change -> !change.time().isAfter(moment))
            .forEach(change ->
                expected.put(change.key().toUtf8(), change.value().orElseThrow().toUtf8()));
        backups.at(moment).into(scratch.keyspace("at" + i), Kv.DEFAULT_KEYSPACE);
        assertThat(content(scratch.keyspace("at" + i))).as("at %s", moment).isEqualTo(expected);
        assertThat(expected.values().stream().mapToLong(Long::parseLong).sum())
            .as("the sum at %s", moment)
            .isZero();
      }
    }
  }

  @Test
  void pointInTimeRestoreRecoversAKeyspaceAndAOneNodeCluster() throws Exception {
    restoreKeyspaceAndCluster("n1");
  }

  @Test
  @Tag("campaign")
  void pointInTimeRestoreRecoversAKeyspaceAndAThreeNodeCluster() throws Exception {
    restoreKeyspaceAndCluster("n1", "n2", "n3");
  }

  @Test
  void restoreWithARouteSpreadsAKeyspaceThatWasInOneShard() throws Exception {
    Map<String, String> users;
    try (LocalNodes nodes = new LocalNodes(directory.resolve("old"), 1, 0, Map.of())) {
      for (int i = 0; i < 30; i++) {
        nodes.client.keyspace("users").put(utf8("key-" + i), utf8("value"));
      }
      users = content(nodes.client.keyspace("users"));
      Object[] cluster = {"--endpoints", nodes.endpoints()};
      kv.succeed("backup", "create", "--to", backupDirectory(), cluster);
      assertThat(kv.run(restore("--keyspace", "users", "--route", "tag", cluster)).err())
          .contains("its route cannot change");
      kv.succeed(restore("--keyspace", "users", "--as", "spread", "--route", "tag", cluster));
      assertSpread(nodes.client, "spread", users);
    }
    Object[] target = {"--data", directory.resolve("new")};
    assertThat(kv.run(restore("--route", "user=tag", target)).err()).contains("not among");
    kv.succeed(restore("--route", "prefix:6", target));
    try (LocalNodes nodes = new LocalNodes(directory.resolve("new"), 1, 0, Map.of())) {
      assertSpread(nodes.client, "users", users);
      assertThat(nodes.client.admin().map().keyspace("default").rule()).isEqualTo(RouteRule.tag());
    }
  }

  private static void assertSpread(KvClient client, String name, Map<String, String> entries) {
    ShardMap map = client.admin().map();
    assertThat(map.shards(map.keyspace(name), KeyRange.all())).hasSize(3);
    assertThat(content(client.keyspace(name))).isEqualTo(entries);
    entries.keySet().forEach(key -> assertThat(client.keyspace(name).get(utf8(key))).isPresent());
  }

  private void restoreKeyspaceAndCluster(String... names) throws Exception {
    Instant before;
    Map<String, String> users;
    Entry first;
    try (LocalNodes nodes =
        new LocalNodes(directory.resolve("old"), names.length, 0, scheduled())) {
      nodes.awaitAfter("backup_latest", Instant.EPOCH);
      fillEventualPool(nodes.client);
      kv.succeed("backup", "create", "--to", backupDirectory(), "--endpoints", nodes.endpoints());
      users = fillUsers(nodes.client);
      first = nodes.client.keyspace("users").get(utf8("0")).orElseThrow();
      kv.succeed("pool", "split", "second", "--endpoints", nodes.endpoints());
      nodes.client.keyspace("users").put(utf8("1"), utf8("after the split"));
      users.put("1", "after the split");
      before = Instant.now().plusMillis(2);
      nodes.awaitAfter("backup_archived_until", before);
      nodes.client.admin().dropKeyspace("users");
      nodes.awaitAfter("backup_archived_until", Instant.now());

      assertThat(kv.succeed("status", "--endpoints", nodes.endpoints()).out())
          .contains("backup archived until");
      assertThat(kv.run(restore("--keyspace", "users", "--endpoints", nodes.endpoints())).err())
          .contains("it was dropped after");
      kv.succeed(
          restore(
              "--at",
              before,
              "--keyspace",
              "users",
              "--as",
              "users-before",
              "--endpoints",
              nodes.endpoints()));
      assertThat(content(nodes.client.keyspace("users-before"))).isEqualTo(users);
      assertThat(nodes.client.admin().map().keyspace("users-before").rule())
          .isEqualTo(RouteRule.whole());
    }
    Object[] target = {"--data", directory.resolve("new"), "--nodes", String.join(",", names)};
    assertThat(kv.succeed(restore("--at", before, target)).err())
        .contains(
            "keyspace carts was restored from the backup of", "eventual pools are not archived");
    Instant restored = Instant.now();
    try (LocalNodes nodes =
        new LocalNodes(directory.resolve("new"), names.length, 0, scheduled())) {
      assertThat(nodes.client.keyspaces()).containsExactlyInAnyOrder("carts", "default", "users");
      assertThat(content(nodes.client.keyspace("users"))).isEqualTo(users);
      assertThat(nodes.client.admin().map().pools().get("second").shards()).hasSize(4);
      users.forEach(
          (key, value) -> assertThat(nodes.client.keyspace("users").get(utf8(key))).isPresent());
      assertThat(content(nodes.client.keyspace("carts"))).isEqualTo(Map.of("alice", "an apple"));
      assertThat(
              nodes
                  .client
                  .keyspace("users")
                  .put(first.key(), utf8("new"), PutOptions.ifVersion(first.version())))
          .isGreaterThan(first.version());
      nodes.awaitAfter("backup_latest", restored);

      if (names.length > 1) {
        nodes.stop(1);
        Files.move(directory.resolve("new/n2"), directory.resolve("lost"));
        nodes.start(1);
        Awaits.until(
            "the node with the empty disk to replicate a restored shard",
            () ->
                nodes.client.admin().replicas().get("n2").orElse(List.of()).stream()
                    .anyMatch(replica ->
                        replica.group() > 0
                            && replica.role() == ReplicaStatus.Role.FOLLOWER
                            && replica.appliedIndex() > first.version().index()));
      }
    }
    kv.succeed("backup", "verify", "--to", backupDirectory());
  }

  private static void fillEventualPool(KvClient client) {
    client.admin().createPool("loose", PoolMode.EVENTUAL, 2, "");
    client.admin().createKeyspace("carts", "loose", RouteRule.whole());
    Keyspace carts = client.keyspace("carts");
    carts.put(utf8("bob"), utf8("a pear"));
    carts.delete(utf8("bob"), DeleteOptions.ALWAYS.acknowledged(Acknowledgement.STRONG));
    carts.put(
        utf8("alice"), utf8("an apple"), PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG));
  }

  private static Map<String, String> fillUsers(KvClient client) {
    client.admin().createPool("second", PoolMode.RAFT, 2, "");
    client.admin().createKeyspace("users", "second", RouteRule.whole());
    IntStream.range(0, 30)
        .forEach(i -> client.keyspace("users").put(utf8("" + i), utf8("user " + i)));
    return content(client.keyspace("users"));
  }

  @Test
  void recoverCommandBuildsANewClusterFromSurvivingDataDirectories() throws Exception {
    Path old = directory.resolve("old");
    Path fresh = directory.resolve("new");
    Map<String, String> users;
    Map<String, String> accounts;
    try (LocalNodes nodes = new LocalNodes(old, 3, 0, Map.of())) {
      fillEventualPool(nodes.client);
      users = fillUsers(nodes.client);
      assertThat(kv.run("recover", "--from", old.resolve("n1"), "--data", fresh, "--yes").err())
          .contains("in use");
      nodes.stop(0);
      Random random = new Random(5);
      IntStream.range(0, 20).forEach(i -> transfer(nodes.client, random));
      accounts = content(nodes.client.keyspace(Kv.DEFAULT_KEYSPACE));
    }
    assertThat(kv.run("recover", "--from", old, "--data", fresh).err())
        .contains("does not hold the data of a cluster member");
    Answer declined =
        kv.withInput("no\n").run("recover", "--from", old.resolve("n1"), "--data", fresh);
    assertThat(declined.code()).isOne();
    assertThat(declined.out()).contains("1 of 3", "writes after 20");
    assertThat(declined.err()).contains("(yes/no)");
    assertThat(fresh).doesNotExist();

    kv.withInput("yes\r\n");
    Answer recovered =
        kv.succeed(
            "recover",
            "--from",
            old.resolve("n1"),
            "--from",
            old.resolve("n2"),
            "--data",
            fresh,
            "--nodes",
            "n1");
    assertThat(recovered.out()).contains("2 of 3", "nothing");
    assertThat(recovered.err()).contains("longest lease");
    try (LocalNodes nodes = new LocalNodes(fresh, 1, 0, Map.of())) {
      assertThat(content(nodes.client.keyspace("users"))).isEqualTo(users);
      assertThat(content(nodes.client.keyspace(Kv.DEFAULT_KEYSPACE))).isEqualTo(accounts);
      assertThat(content(nodes.client.keyspace("carts"))).isEqualTo(Map.of("alice", "an apple"));
    }
  }

  @Test
  void scheduledTrialRestoreReportsACorruptBackup() throws Exception {
    Map<String, String> settings = new HashMap<>(scheduled());
    settings.put("QUOIN_BACKUP_TRIAL_RESTORE", "* * * * *");
    settings.put("QUOIN_BACKUP_TRIAL_DIRECTORY", directory.resolve("trials").toString());
    try (LocalNodes nodes = new LocalNodes(directory.resolve("old"), 1, 0, settings)) {
      nodes.awaitAfter("backup_latest", Instant.EPOCH);
      Path copy = Platform.system().files().list(backupDirectory().resolve("backups")).get(0);
      Files.writeString(copy, "rubbish");
      nodes.clock.shiftWallTime(Duration.ofMinutes(1));
      Awaits.until(() ->
          nodes
              .client
              .describe()
              .getOrDefault("backup_problem", "")
              .contains(copy.getFileName().toString()));
    }
    assertThat(directory.resolve("trials")).isEmptyDirectory();
  }

  @Test
  void restoreLeadsToTheFirstDropOfAKeyspaceThatATaskHasCreatedAgainAndWarnsOfItsWorkers()
      throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory.resolve("nodes"), 1, 0, scheduled())) {
      nodes.awaitAfter("backup_latest", Instant.EPOCH);
      RecordStore shop = RecordStore.of(nodes.client, "shop");
      WorkQueue<String> mails = shop.queue("mails", Codec.utf8());
      mails.add("ann");
      RecordStore.of(nodes.client, "books").table("ledger", Long.class, Codec.utf8()).put(1L, "x");
      nodes.awaitAfter("backup_archived_until", Instant.now());
      Instant intact = Instant.now();
      nodes.client.admin().dropKeyspace("books");
      nodes.client.admin().dropKeyspace("shop");
      try (Workers _ = shop.task("report", after -> after.plusSeconds(3_600)).start(job -> {})) {
        Awaits.until(() -> nodes.client.keyspaces().contains("shop"));
      }
      nodes.awaitAfter("backup_archived_until", Instant.now());
      Function<String, Answer> restore =
          options ->
              kv.run(
                  restore((Object[]) (options + " --endpoints " + nodes.endpoints()).split(" ")));

      assertThat(restore.apply("--keyspace shop").err())
          .contains("not empty", "stop the application")
          .containsOnlyOnce("another name");
      assertThat(restore.apply("--keyspace shop --route tag").err())
          .contains("route cannot change", "stop the application");
      nodes.client.admin().dropKeyspace("shop");
      String drops = restore.apply("--keyspace shop").err();
      String hint = "an earlier keyspace of that name was dropped after ";
      assertThat(drops).contains(hint);
      String at =
          " --at "
              + drops.substring(drops.indexOf(hint) + hint.length(), drops.lastIndexOf('Z') + 1);

      assertThat(restore.apply("--keyspace shop" + at).err())
          .contains("workers", "nothing was restored");
      assertThat(nodes.client.keyspaces()).doesNotContain("shop");
      assertThat(restore.apply("--yes --keyspace shop" + at).code()).isZero();
      assertThat(mails.counts().waiting()).isEqualTo(1);
      assertThat(restore.apply("--keyspace books").err()).doesNotContain(hint);
      for (String quiet :
          List.of("--keyspace shop --as copy" + at, "--keyspace books --at " + intact)) {
        Answer answer = restore.apply(quiet);
        assertThat(answer.code()).isZero();
        assertThat(answer.err()).doesNotContain("workers");
      }
    }
  }

  @Test
  void restoreOfAJustDroppedKeyspaceWaitsUntilItsLastWritesAreArchived() throws Exception {
    Map<String, String> slow =
        Map.of("QUOIN_BACKUP_TO", backupDirectory().toString(), "QUOIN_BACKUP_LOG_INTERVAL", "3s");
    try (LocalNodes nodes = new LocalNodes(directory.resolve("nodes"), 1, 0, slow)) {
      nodes.awaitAfter("backup_latest", Instant.EPOCH);
      Keyspace users = nodes.client.keyspace("users");
      users.put(utf8("early"), utf8("1"));
      nodes.awaitAfter("backup_archived_until", Instant.now());
      users.put(utf8("late"), utf8("2"));
      nodes.client.admin().dropKeyspace("users");

      String hint = "it was dropped after ";
      String err = kv.run(restore("--keyspace", "users", "--endpoints", nodes.endpoints())).err();
      assertThat(err).contains("waiting", hint);
      String moment = err.substring(err.indexOf(hint) + hint.length(), err.lastIndexOf('Z') + 1);
      kv.succeed(restore("--keyspace", "users", "--at", moment, "--endpoints", nodes.endpoints()));
      assertThat(content(users)).containsOnlyKeys("early", "late");
    }
  }
}
