package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class ArchiveTest extends BackupFixture {
  private static final BackupSchedule DAILY =
      new BackupSchedule(
          last -> last.plus(Duration.ofDays(1)),
          Duration.ZERO,
          new Retention(2, 0, 0, 0, Duration.ZERO),
          Backup.DEFAULT_RATE);

  @Test
  @Tag("integration")
  void everyPointInTimeIsRestorableWhenTwoArchiversRecordTheSameChanges() {
    List<Archiver> archivers = List.of(archiver(), archiver());
    archivers.forEach(each -> each.step(false));
    backUp();
    Random random = new Random(3);
    Map<Instant, Map<String, List<Entry>>> expected = new TreeMap<>();
    for (int i = 0; i < 40; i++) {
      kv.transact(tx -> {
        tx.delete("users", key(random.nextInt(5)));
        tx.increment("users", key(random.nextInt(5)), 1);
        tx.increment("orders", key(random.nextInt(5)), 1);
        return null;
      });
      switch (random.nextInt(6)) {
        case 0 -> kv.dropKeyspace("orders");
        case 1 -> backUp();
        case 2, 3 -> archivers.get(random.nextInt(2)).step(false);
        default -> {}
      }
      expected.put(moment(), content(kv));
    }
    archivers.get(0).step(true);
    assertThat(backups.windows()).hasSize(1);
    assertThat(expected)
        .allSatisfy(
            (moment, entries) -> assertThat(content(backups.at(moment))).isEqualTo(entries));
    assertThat(backups.verify().problems()).isEmpty();
  }

  @Test
  void archivingAnIdleStoreAddsNoFiles() {
    Archiver archiver = archiver();
    archiver.step(false);
    backUp();
    Instant idle = moment();
    archiver.step(false);
    Restore planned = backups.at(idle);
    moment();
    archiver.step(false);
    assertThat(files(Repository.LOG)).hasSize(1);
    assertThat(content(planned)).isEmpty();
  }

  @Test
  void lostArchiveSegmentIsReportedAndBlocksRestoresPastTheGap() throws IOException {
    Archiver archiver = archiver();
    archiver.step(false);
    backUp();
    List<Instant> moments = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      users.put(key(i), utf8("x"));
      moments.add(moment());
      archiver.step(false);
    }
    Path middle = files(Repository.LOG).get(2);
    flip(middle);
    assertFails(
        ErrorCode.DAMAGED, middle.getFileName().toString(), () -> content(backups.latest()));
    assertThat(content(backups.latest().skippingDamaged(warnings::add)).get("users")).hasSize(2);
    Files.delete(middle);
    backups.latest();
    assertThat(warnings).last().asString().contains("nothing later can be restored");
    assertThat(backups.verify().problems()).singleElement().asString().contains("is missing");
    assertFails(ErrorCode.NOT_FOUND, "do not cover", () -> backups.at(moments.get(2)));
    assertThat(content(backups.at(moments.get(0))).get("users")).hasSize(1);
  }

  @Test
  void pruneKeepsPointInTimeRestoresWithinTheRetentionWindow() {
    Archiver archiver = archiver();
    archiver.step(false);
    List<Instant> days = new ArrayList<>();
    for (int day = 0; day < 6; day++) {
      clock.shiftWallTime(Duration.ofDays(1));
      backUp();
      users.put(key(day), utf8("x"));
      days.add(moment());
      archiver.step(false);
    }
    assertThat(backups.prune(new Retention(1, 0, 0, 0, Duration.ofHours(36))).backups()).hasSize(4);
    assertThat(content(backups.at(days.get(4))).get("users")).hasSize(5);
    assertThat(content(backups.at(days.get(3))).get("users")).hasSize(4);
    assertFails(ErrorCode.NOT_FOUND, "do not cover", () -> backups.at(days.get(2)));
    assertThat(files(Repository.CHANGES)).hasSize(3);
    assertThat(backups.verify().problems()).isEmpty();
  }

  @Test
  void changeArchivingResumesAfterAFullDiskAndSavesTheLastChangesOnClose() throws Exception {
    try (ScheduledBackups scheduled = ScheduledBackups.start(kv, backups(), DAILY)) {
      Awaits.until(() -> scheduled.status().backup() != null);
      // An archive without a segment cannot be resumed, and begins again after a gap.
      Awaits.until(() -> scheduled.status().archived() != null);
      beforeWrite =
          name -> {
            throw KvException.notApplied(ErrorCode.NO_SPACE, "the disk is full");
          };
      users.put(key(1), utf8("during the outage"));
      Awaits.until(
          () -> scheduled.status().failures().contains("archiving failed: the disk is full"));
      beforeWrite = name -> {};
      Awaits.until(() -> scheduled.status().failures().isEmpty());
      users.put(key(2), utf8("last"));
    }
    assertThat(backups.list()).hasSize(1);
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  @Test
  void losingUnarchivedChangesLeavesAnUnrestorablePeriodAndTriggersABackup() throws Exception {
    try (ScheduledBackups scheduled = ScheduledBackups.start(kv, backups(), DAILY)) {
      Awaits.until(() -> scheduled.status().backup() != null);
      CompletableFuture<Boolean> blocked = new CompletableFuture<>();
      CompletableFuture<Boolean> released = new CompletableFuture<>();
      beforeWrite =
          name -> {
            blocked.complete(true);
            released.join();
          };
      blocked.join();
      overflowHistory();
      Instant lost = moment();
      released.complete(true);
      Awaits.until(() -> scheduled.status().backup().isAfter(lost));
      assertFails(ErrorCode.NOT_FOUND, "do not cover", () -> backups.at(lost));
    }
    assertThat(warnings).anyMatch(warning -> warning.contains("has a gap"));
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  @Test
  void failedAutomaticTestRestoreIsReportedAndTriggersAFullBackup() throws Exception {
    fill(users, 10);
    ScheduledBackups.Trial hourly =
        new ScheduledBackups.Trial(last -> last.plus(Duration.ofHours(1)), this::content);
    try (ScheduledBackups scheduled =
        ScheduledBackups.start(
            StoreExport.live(kv),
            StoreExport.live(kv).lastLocation(),
            backups(),
            BackupSchedule.every(Duration.ofDays(1)),
            () -> true,
            hourly)) {
      Awaits.until(() -> scheduled.status().backup() != null);
      flip(files(Repository.DATA).get(0));
      clock.shiftWallTime(Duration.ofHours(2));
      Awaits.until(() -> backups.list().size() == 2);
      Awaits.until(() -> backups.list().get(1).moment().equals(scheduled.status().backup()));
      assertThat(scheduled.status().failures())
          .singleElement()
          .asString()
          .contains("trial restore", "checksum");
      assertThat(content(backups.latest())).isEqualTo(content(kv));
      clock.shiftWallTime(Duration.ofDays(1));
      Awaits.until("the next scheduled backup", () -> backups.list().size() == 3);
    }
  }

  private void overflowHistory() {
    Bytes large = Bytes.copyOf(new byte[1 << 20]);
    for (long i = 0; i < Math.min(256, Runtime.getRuntime().maxMemory() >> 24) + 2; i++) {
      users.put(key(1), large);
    }
  }

  /** Backs up the live store, and runs {@code burst} after the first page of each attempt. */
  private BackupInfo backUpDuring(Runnable burst) {
    fill(users, 2_000);
    Set<Integer> bursts = new HashSet<>();
    RemoteExport remote =
        new RemoteExport(call -> {
          Bytes response = RemoteExport.serve(StoreExport.live(kv), call);
          if (response.length() > Export.PAGE_BYTES / 2 && bursts.add(snapshots())) {
            burst.run();
          }
          return response;
        });
    return BackupRun.run(remote, backups.repository(), Long.MAX_VALUE, false, () -> {});
  }

  private int snapshots() {
    try (StoreService service =
        StoreService.open(kv, SessionOptions.defaults(), SessionListener.NONE)) {
      return service.snapshots();
    }
  }

  @Test
  void backupDuringBurstsComesFromASnapshot() {
    List<Map<String, List<Entry>>> afterBursts = new ArrayList<>();

    BackupInfo info =
        backUpDuring(() -> {
          overflowHistory();
          users.delete(key(1_990 + afterBursts.size()));
          afterBursts.add(content(kv));
        });

    assertThat(afterBursts).hasSize(2);
    assertThat(snapshots()).isZero();
    assertThat(content(backups.at(info.moment()))).isEqualTo(afterBursts.get(0));
  }

  @Test
  void pointInTimeAfterABackupFromASnapshotIsExact() {
    Archiver archiver = archiver();
    Map<Instant, Map<String, List<Entry>>> expected = new TreeMap<>();
    backUpDuring(() -> {
      if (snapshots() == 0) {
        overflowHistory();
        archiver.step(false);
      } else {
        users.delete(key(1_999));
        users.put(key(1_998), utf8("after the snapshot"));
        expected.put(moment(), content(kv));
      }
    });
    users.put(key(5), utf8("after the backup"));
    expected.put(moment(), content(kv));
    archiver.step(true);

    assertThat(expected)
        .hasSize(2)
        .allSatisfy(
            (moment, entries) -> assertThat(content(backups.at(moment))).isEqualTo(entries));
    assertThat(backups.verify().problems()).isEmpty();
  }

  @Test
  void backupWithoutABurstPinsNoSnapshot() {
    List<Integer> open = new ArrayList<>();
    backUpDuring(() -> {
      users.put(key(1_999), utf8("changed"));
      open.add(snapshots());
    });

    assertThat(open).containsExactly(0);
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  @Test
  void archivedChangesStayRestorableWhenLaterChangesAreLostBeforeArchiving() {
    Archiver archiver =
        new Archiver(StoreExport.live(kv), backups.repository(), Duration.ofMinutes(10), () -> {});
    archiver.step(false);
    backUp();
    users.put(key(1), utf8("before"));
    Map<String, List<Entry>> expected = content(kv);
    Instant before = moment();
    archiver.step(false);
    overflowHistory();
    archiver.step(false);
    assertThat(archiver.gaps()).isOne();
    assertThat(content(backups.at(before))).isEqualTo(expected);
  }

  @Test
  void scheduledBackupsContinueAfterTheClockIsSetBack() throws Exception {
    clock.shiftWallTime(Duration.ofDays(365));
    try (ScheduledBackups scheduled = ScheduledBackups.start(kv, backups(), DAILY)) {
      Awaits.until(() -> scheduled.status().backup() != null);
      clock.shiftWallTime(Duration.ofDays(-365));
      Awaits.until(() -> scheduled.status().failures().toString().contains("a clock was ahead"));
      clock.shiftWallTime(Duration.ofDays(2));
      Awaits.until(() -> backups.list().size() == 2);
    }
  }

  @Test
  void changesMadeWhileTheBackupVolumeIsUnmountedAreArchivedAfterRemounting() throws IOException {
    Archiver archiver = archiver();
    archiver.step(false);
    backUp();
    Path volume = directory.resolve("backups");
    Path away = Files.move(volume, directory.resolve("away"));
    users.put(key(1), utf8("meanwhile"));
    moment();
    assertFails(ErrorCode.IO_ERROR, "mount their volume", () -> archiver.step(false));
    Files.move(away, volume);
    archiver.step(false);
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }
}
