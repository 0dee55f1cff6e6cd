package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BackupTest extends BackupFixture {
  @Test
  @Tag("integration")
  void everyBackupInALongIncrementalChainRestoresItsOwnState() {
    Random random = new Random(1);
    Map<Instant, Map<String, List<Entry>>> expected = new TreeMap<>();
    fill(users, 1_000);
    for (int round = 0; round < 36; round++) {
      for (int i = 0; i < 10; i++) {
        users.put(key(random.nextInt(1_100)), utf8("v".repeat(i)));
        users.delete(key(random.nextInt(1_100)));
      }
      kv.keyspace("brief").put(key(round), utf8("x"));
      if (round % 7 == 3) {
        kv.dropKeyspace("brief");
      }
      expected.put(backUp().moment(), content(kv));
    }
    assertThat(expected)
        .hasSize(36)
        .allSatisfy(
            (moment, entries) -> assertThat(content(backups.at(moment))).isEqualTo(entries));
    assertThat(backups.verify().problems()).isEmpty();
  }

  @Test
  @Tag("integration")
  void incrementalBackupTransfersUnder3PercentOfTheDataWhen1PercentOfKeysChange() {
    fill(users, 40_000);
    BackupInfo first = backUp();
    new Random(2).ints(400, 0, 40_000).forEach(i -> users.put(key(i), Bytes.copyOf(new byte[256])));
    readBytes.set(0);
    BackupInfo second = backUp();
    assertThat(second.addedBytes() + readBytes.get())
        .isBetween(first.bytes() / 110, first.bytes() * 3 / 100);
    assertThat(backUp().addedBytes()).isZero();
    assertThat(Backup.of(kv).full().to(backups).addedBytes())
        .isGreaterThan(first.bytes() * 99 / 100);
  }

  @Test
  void newBackupOfARolledBackStoreContainsExactlyItsCurrentData() {
    fill(users, 100);
    Instant early = backUp().moment();
    users.delete(key(3));
    Version later = users.put(key(5), utf8("later"));
    backUp();
    try (EmbeddedKv copy = restored(backups.at(early))) {
      assertThat(copy.keyspace("users").put(key(7), utf8("new"))).isGreaterThan(later);
      clock.shiftWallTime(Duration.ofMillis(10));
      Backup.of(copy).to(directory.resolve("backups"));
      assertThat(content(backups.latest())).isEqualTo(content(copy));
    }
  }

  @Test
  void eachRestoreIssuesGreaterVersionsThanTheStoresBeforeIt() {
    Version last = users.put(key(1), utf8("first"));
    Instant moment = backUp().moment();
    for (int i = 0; i < 8; i++) {
      try (EmbeddedKv copy = restored(backups.at(moment))) {
        Version next = copy.keyspace("users").put(key(1), utf8("again"));
        assertThat(next).isGreaterThan(last);
        last = next;
        if (i == 4) {
          moment();
          Backup.of(copy).to(backups);
        }
      }
    }
  }

  @Test
  void backupOfARemoteStoreIncludesWritesMadeWhileItRuns() {
    fill(users, 10_000);
    fill(kv.keyspace("zebras"), 3);
    beforeWrite =
        name -> {
          beforeWrite = other -> {};
          users.delete(key(0));
          users.put(key(9_999), utf8("ahead of the scan"));
          fill(kv.keyspace("new"), 2_000);
          kv.dropKeyspace("zebras");
        };
    Export remote = new RemoteExport(call -> RemoteExport.serve(StoreExport.live(kv), call));
    BackupRun.run(remote, backups.repository(), Backup.DEFAULT_RATE, false, () -> {});
    assertThat(content(backups.latest())).containsOnlyKeys("new", "users").isEqualTo(content(kv));
  }

  @Test
  void backupFailsWhenAKeyspaceIsDroppedDuringTheBackup() {
    fill(users, 10_000);
    beforeWrite =
        name -> {
          if (name.endsWith(".rows")) {
            kv.dropKeyspace("users");
          }
        };
    assertFails(ErrorCode.NOT_FOUND, "dropped during the backup", this::backUp);
    assertThat(backups.list()).isEmpty();
  }

  @Test
  void restoredEntriesKeepTheirExpiry() {
    users.put(key(1), utf8("brief"), PutOptions.ALWAYS.expiresAfter(Duration.ofMinutes(1)));
    users.put(key(2), utf8("long"), PutOptions.ALWAYS.expiresAfter(Duration.ofDays(1)));
    backUp();
    clock.shiftWallTime(Duration.ofMinutes(2));
    try (EmbeddedKv copy = restored(backups.latest())) {
      backups.latest().into(copy.keyspace("again"), "users");
      for (String name : List.of("users", "again")) {
        assertThat(copy.keyspace(name).get(key(1))).isEmpty();
        assertThat(copy.keyspace(name).expiry(key(2))).isEqualTo(users.expiry(key(2)));
      }
    }
  }

  @Test
  void restoreKeepsNoExpiryRecordsOfReplacedEntries() {
    for (int i = 0; i < 2_000; i++) {
      users.put(key(i), utf8("old"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));
    }
    backUp();
    users.put(key(0), utf8("renewed"), PutOptions.ALWAYS.expiresAfter(Duration.ofDays(1)));
    users.put(key(1), utf8("rewritten"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));
    for (int i = 2; i < 2_000; i++) {
      users.put(key(i), utf8("permanent"));
    }
    backUp();

    List<Bytes> expiring = new ArrayList<>();
    try (StorageEngine engine = engine()) {
      backups.latest().into(engine);
      try (Cursor records =
          engine.scan(engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE)), ScanRange.all())) {
        while (records.next()) {
          expiring.add(ExpiryIndex.place(records.key(), Bytes.EMPTY).key());
        }
      }
    }
    assertThat(expiring).containsExactly(key(1), key(0));
  }

  @Test
  void restoreSkipsEntriesThatALaterBackupDeletesUnlessTheKeyIndexIsDamaged() throws IOException {
    fill(users, 3);
    backUp();
    users.delete(key(0));
    users.delete(key(1));
    backUp();
    users.put(key(1), utf8("back"));
    backUp();
    assertThat(replayedPuts()).containsExactly(key(1), key(2), key(1));
    assertThat(content(backups.latest())).isEqualTo(content(kv));

    for (Path file : files(Repository.DATA)) {
      if (file.toString().endsWith(".keys")) {
        flip(file);
      }
    }
    assertThat(replayedPuts()).containsExactly(key(0), key(1), key(2), key(1));
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  private List<Bytes> replayedPuts() {
    List<Bytes> keys = new ArrayList<>();
    backups
        .latest()
        .replay(row -> {
          if (row.stored() != null) {
            keys.add(row.key());
          }
        });
    return keys;
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_SPACE", "IO_ERROR", "UNAVAILABLE", "DEADLINE_EXCEEDED"})
  void backupRetriesFailedFileWritesAndLeavesNoFilesIfItGivesUp(ErrorCode code) {
    fill(users, 10_000);
    AtomicInteger writes = new AtomicInteger();
    beforeWrite =
        name -> {
          if (writes.incrementAndGet() > 1 && writes.get() < 12) {
            throw new KvException(code, Outcome.IN_DOUBT, "trouble");
          }
        };
    assertFails(code, "trouble", this::backUp);
    assertThat(backups.list()).isEmpty();
    assertThat(files(Repository.DATA)).isEmpty();

    backUp();
    assertThat(warnings).containsExactly("trouble; retrying", "trouble; retrying");
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  @Test
  void callsThatFailAtOnceAfterATimeoutAreRetriedForSevenTimeouts() {
    FakeClock time = new FakeClock();
    AtomicInteger attempts = new AtomicInteger();
    Supplier<Boolean> outage =
        () -> {
          time.advance(Duration.ofSeconds(attempts.incrementAndGet() == 1 ? 10 : 2));
          throw KvException.notApplied(ErrorCode.UNAVAILABLE, "down");
        };
    assertFails(
        ErrorCode.UNAVAILABLE,
        "down",
        () -> new Retries(platform.withClock(time), warnings::add).callNodes(outage));
    assertThat(attempts).hasValue(31);
  }

  @Test
  void backupFailsWhenItsUploadedFilesDisappear() {
    fill(users, 10);
    beforeWrite = name -> files(Repository.DATA).forEach(file -> file.toFile().delete());
    assertFails(ErrorCode.UNAVAILABLE, "disappeared", this::backUp);
    assertFails(ErrorCode.NOT_FOUND, "no backup", backups::verify);
  }

  @Test
  void backupVerificationNamesADamagedFileAndIntactDataStaysRestorable() throws IOException {
    fill(users, 10);
    fill(kv.keyspace("orders"), 10);
    backUp();
    List<Path> all =
        Stream.concat(files(Repository.DATA).stream(), files(Repository.BACKUPS).stream()).toList();
    assertThat(all).hasSize(6);
    for (Path file : all) {
      String name = file.getFileName().toString();
      byte[] whole = Files.readAllBytes(file);
      for (int damage = 0; damage < 3; damage++) {
        switch (damage) {
          case 0 -> flip(file);
          case 1 -> Files.write(file, new byte[0]);
          default -> Files.delete(file);
        }
        assertThat(backups.verify().problems()).singleElement().asString().contains(name);
        if (name.endsWith(".rows")) {
          assertFails(ErrorCode.DAMAGED, name, () -> content(backups.latest()));
          assertThat(content(backups.latest().skippingDamaged(warnings::add)).values())
              .map(List::size)
              .containsExactlyInAnyOrder(0, 10);
        } else {
          assertThat(content(backups.latest())).isEqualTo(content(kv));
        }
      }
      Files.write(file, whole);
    }
  }

  @Test
  void incrementalBackupDoesNotReuseAMissingFileOrADamagedIndex() throws IOException {
    fill(kv.keyspace("orders"), 10);
    fill(users, 10);
    backUp();
    List<Path> parts = files(Repository.DATA);
    Files.delete(parts.get(0));
    flip(parts.get(3));
    backUp();
    backups.prune(new Retention(1, 0, 0, 0, Duration.ZERO));
    assertThat(backups.verify().problems()).isEmpty();
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  @Test
  void partiallyRestoredStoreCannotBeOpenedOrRestoredInto() throws IOException {
    fill(users, 10);
    backUp();
    flip(files(Repository.DATA).get(0));
    StorageEngine engine = engine();
    assertFails(ErrorCode.DAMAGED, "keyspace users", () -> backups.latest().into(engine));
    assertFails(ErrorCode.INVALID_ARGUMENT, "holds data", () -> backups.latest().into(engine));
    assertFails(ErrorCode.INVALID_ARGUMENT, "did not finish", () -> store(engine));
  }

  @Test
  void backupPruningDeletesAbandonedFilesButKeepsRecentAndUnrelatedOnes() throws IOException {
    fill(users, 10);
    backUp();
    users.delete(key(1));
    backUp();
    Path data = files(Repository.DATA).get(0).getParent();
    Path notes = Files.writeString(data.resolve("notes.txt"), "mine");
    Path abandoned =
        Files.writeString(data.resolve(ManifestName.stamp(0) + "_0123456789abcdef_0.rows"), "old");
    Path inFlight =
        Files.writeString(
            data.resolve(
                ManifestName.stamp(System.currentTimeMillis()) + "_0123456789abcdef_0.rows"),
            "new");
    Retention one = new Retention(1, 0, 0, 0, Duration.ZERO);

    assertThat(backups.prunable(one)).isEqualTo(backups.prune(one));

    assertThat(backups.list()).hasSize(1);
    assertThat(files(Repository.DATA)).contains(notes, inFlight).doesNotContain(abandoned);
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  @Test
  void backupRetentionKeepsTheNewestBackupOfEachDayWeekAndMonth() {
    long last = Instant.parse("2027-01-06T18:00:00Z").toEpochMilli();
    List<ManifestName> twiceADay =
        LongStream.range(0, 200)
            .mapToObj(i -> new ManifestName(0, last - Duration.ofHours(12 * i).toMillis(), "t"))
            .toList();
    assertThat(new Retention(2, 2, 3, 3, Duration.ZERO).select(twiceADay))
        .map(name -> name.moment().toString().substring(0, 13))
        .containsExactlyInAnyOrder(
            "2027-01-06T18",
            "2027-01-06T06",
            "2027-01-05T18",
            "2027-01-03T18",
            "2026-12-31T18",
            "2026-12-27T18",
            "2026-11-30T18");
  }

  @Test
  void invalidBackupAndRestoreCallsFailWithAnExplanation() throws IOException {
    fill(users, 1);
    Instant moment = backUp().moment();
    try (EmbeddedKv other = store(engine())) {
      assertFails(
          ErrorCode.INVALID_ARGUMENT, "a separate location", () -> Backup.of(other).to(backups));
    }
    Path file = Files.writeString(directory.resolve("file"), "");
    assertFails(
        ErrorCode.INVALID_ARGUMENT, "is a file, not a directory", () -> Backup.of(kv).to(file));
    assertFails(ErrorCode.NOT_FOUND, "nearest: " + moment, () -> backups.at(moment.plusMillis(1)));
    assertFails(ErrorCode.NOT_FOUND, "[users]", () -> backups.latest().keyspace("user"));
    assertFails(
        ErrorCode.CONDITION_FAILED, "is not empty", () -> backups.latest().into(users, "users"));
    assertFails(ErrorCode.INVALID_ARGUMENT, "scheme ftp", () -> Backups.open("ftp://place"));
    assertFails(ErrorCode.INVALID_ARGUMENT, "rate", () -> Backup.of(kv).rate(0));
    assertFails(
        ErrorCode.INVALID_ARGUMENT, "last -1", () -> new Retention(-1, 0, 0, 0, Duration.ZERO));
    assertFails(ErrorCode.INVALID_ARGUMENT, "full path", () -> Backups.open("~/backups"));
    backups.close();
    assertFails(ErrorCode.CANCELLED, "closed", this::backUp);
  }

  @Test
  void pruneKeepsFilesThatARunningBackupReuses() {
    fill(users, 10);
    backUp();
    clock.shiftWallTime(Duration.ofMillis(10));
    beforeWrite =
        name -> {
          if (name.endsWith(".manifest")) {
            beforeWrite = other -> {};
            Backup.of(kv).full().to(backups);
            backups.prune(new Retention(1, 0, 0, 0, Duration.ZERO));
          }
        };
    assertThat(content(backups.at(backUp().moment()))).isEqualTo(content(kv));
  }

  @Test
  void pruneKeepsTheCurrentBackupDespiteAFutureDatedOne() {
    fill(users, 1);
    Instant good = backUp().moment();
    clock.shiftWallTime(Duration.ofDays(365));
    backUp();
    clock.shiftWallTime(Duration.ofDays(-365).plusMillis(10));
    try (EmbeddedKv copy = restored(backups.at(good));
        EmbeddedKv second = restored(backups.at(good))) {
      assertThat(copy.keyspace("users").put(key(1), utf8("a")))
          .isNotEqualTo(second.keyspace("users").put(key(1), utf8("b")));
      Instant present = Backup.of(copy).to(backups).moment();
      backups.prune(new Retention(1, 0, 0, 0, Duration.ZERO));
      assertThat(content(backups.at(present))).isEqualTo(content(copy));
    }
    assertFails(ErrorCode.INVALID_ARGUMENT, "in the future", backups::latest);
  }

  @Test
  void incrementalBackupDoesNotReuseFilesThatVerifyFoundDamaged() throws IOException {
    fill(users, 10);
    backUp();
    flip(files(Repository.DATA).get(0));
    assertThat(backups.verify().problems()).hasSize(1);
    backUp();
    backups.prune(new Retention(1, 0, 0, 0, Duration.ZERO));
    assertThat(backups.verify().problems()).isEmpty();
    assertThat(files(Repository.DATA)).hasSize(2);
    assertThat(Files.getPosixFilePermissions(directory.resolve("backups"))).hasSize(3);
  }

  /** The resource holds a full backup, an incremental one, and later archived changes. */
  @Test
  @Tag("compatibility")
  void backupsInFormatVersion1CanBeRestoredAndExtendedIncrementally() throws IOException {
    Path released = Path.of("src/test/resources/format-1");
    try (Stream<Path> all = Files.walk(released)) {
      for (Path file : all.toList()) {
        Files.copy(file, directory.resolve("backups").resolve(released.relativize(file)));
      }
    }
    assertThat(backups.verify().problems()).isEmpty();
    try (EmbeddedKv copy = restored(backups.latest())) {
      assertThat(content(copy).get("users"))
          .map(entry -> entry.key().toUtf8() + "=" + entry.value().toUtf8())
          .containsExactly("alice=1", "carol=2", "dave=3");
      BackupInfo next = Backup.of(copy).to(backups);
      assertThat(next.addedBytes()).isLessThan(next.bytes());
      assertThat(content(backups.latest())).isEqualTo(content(copy));
    }
  }
}
