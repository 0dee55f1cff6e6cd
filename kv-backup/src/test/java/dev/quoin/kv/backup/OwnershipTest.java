package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Several stores or nodes with one location, and what each reports. */
@Tag("extended")
final class OwnershipTest extends BackupFixture {
  private static final BackupSchedule DAILY =
      new BackupSchedule(
          last -> last.plus(Duration.ofDays(1)),
          Duration.ZERO,
          new Retention(2, 0, 0, 0, Duration.ofDays(1)),
          Backup.DEFAULT_RATE);

  /** Stands still, so that no claim times out on a slow machine. */
  private final FakeClock claimClock = new FakeClock();

  private Ownership ownership(EmbeddedKv store) {
    return new Ownership(
        StoreExport.live(store),
        new Repository(backups.repository().target, platform.withClock(claimClock), warnings::add),
        OwnerClaim.MAX_RENEWAL);
  }

  private void renew(Ownership ownership) {
    moment();
    ownership.renew(() -> OwnerClaim.Report.NONE, previous -> {});
  }

  private EmbeddedKv copy() {
    fill(users, 1);
    backUp();
    return restored(backups.latest());
  }

  private static String name(EmbeddedKv store) {
    return StoreExport.live(store).layout().timeline();
  }

  /** Waits for a condition while the renewals of claims fall due. */
  private void await(BooleanSupplier condition) throws Exception {
    Awaits.until(() -> {
      clock.advance(OwnerClaim.MIN_RENEWAL);
      return condition.getAsBoolean();
    });
  }

  @Test
  void secondWriterIsRefusedWithBothNamesEvenAfterTheOwnerHasStopped() {
    try (EmbeddedKv copy = copy()) {
      Ownership owner = ownership(kv);
      Ownership second = ownership(copy);
      renew(owner);
      assertFails(ErrorCode.IN_USE, "stays silent", () -> renew(second));
      renew(owner);
      assertFails(ErrorCode.IN_USE, name(kv), () -> renew(second));
      owner.close(OwnerClaim.Report.NONE);
      claimClock.advance(Duration.ofDays(1));
      assertFails(ErrorCode.IN_USE, name(copy), () -> renew(second));
      Ownership restarted = ownership(copy);
      assertFails(ErrorCode.IN_USE, "--take-over", () -> renew(restarted));
      Backup.of(copy).takingOver().to(backups);
      renew(restarted);
      assertThat(OwnerClaim.files(backups.repository())).hasSize(1);
      assertThat(files(OwnerClaim.FOLDER)).noneMatch(file -> file.toString().endsWith(".refused"));
    }
  }

  @Test
  void copyIsRefusedIfItsOriginalHasTakenAManualBackupSinceTheRestore() {
    try (EmbeddedKv copy = copy()) {
      fill(users, 2);
      backUp();
      moment();
      assertFails(ErrorCode.IN_USE, name(kv), () -> Backup.of(copy).to(backups));
      assertThat(content(backups.latest())).isEqualTo(content(kv));

      Backup.of(copy).takingOver().to(backups);
      moment();
      Backup.of(copy).to(backups);
      assertThat(content(backups.latest())).isEqualTo(content(copy));
    }
  }

  @Test
  void copyTakesOverFromASilentOwnerWhichIsThenRefused() {
    try (EmbeddedKv copy = copy()) {
      Ownership owner = ownership(kv);
      Ownership second = ownership(copy);
      renew(owner);
      assertFails(ErrorCode.IN_USE, name(kv), () -> renew(second));
      claimClock.advance(Duration.ofSeconds(25));
      renew(second);

      assertThat(second.isHeld()).isTrue();
      assertFails(ErrorCode.IN_USE, "--take-over", owner::check);
      assertFails(ErrorCode.IN_USE, "--take-over", () -> renew(owner));
    }
  }

  @Test
  void oldClaimOfACrashedOwnerCausesNoWait() {
    try (EmbeddedKv copy = copy()) {
      renew(ownership(kv));
      clock.shiftWallTime(Duration.ofHours(1));
      claimClock.setWallMillis(clock.wallMillis());
      Ownership second = ownership(copy);
      renew(second);
      assertThat(second.isHeld()).isTrue();
    }
  }

  @Test
  void backupOfASuccessorWhoseClockIsBehindIsTheLatestOrFails() {
    Instant early = backUp().moment();
    clock.shiftWallTime(Duration.ofMinutes(4));
    fill(users, 1);
    backUp();
    clock.shiftWallTime(Duration.ofMinutes(-4));
    try (EmbeddedKv copy = restored(backups.at(early))) {
      assertFails(
          ErrorCode.CONDITION_FAILED, "ahead of this store", () -> Backup.of(copy).to(backups));
      clock.shiftWallTime(Duration.ofSeconds(200));
      Backup.of(copy).to(backups);
      assertThat(content(backups.latest())).isEqualTo(content(copy));
    }
  }

  @Test
  void ownerOfAnEarlierReleaseIsRecognizedByItsArchive() {
    try (EmbeddedKv copy = copy()) {
      claimClock.setWallMillis(clock.wallMillis());
      Archiver withoutClaim = archiver();
      Ownership second = ownership(copy);
      withoutClaim.step(false);
      assertFails(ErrorCode.IN_USE, name(kv), () -> renew(second));
      withoutClaim.step(false);
      assertFails(ErrorCode.IN_USE, "--take-over", () -> renew(second));
    }
  }

  @Test
  void manualBackupOfACopyIsRefusedUnlessItTakesOver() {
    try (EmbeddedKv copy = copy()) {
      Ownership owner = ownership(kv);
      renew(owner);
      beforeRead =
          name -> {
            if (name.endsWith(".claim")) {
              renew(owner);
            }
          };
      assertFails(ErrorCode.IN_USE, "--take-over", () -> Backup.of(copy).to(backups));
      beforeRead = name -> {};
      copy.keyspace("users").put(key(2), utf8("new"));

      Backup.of(copy).takingOver().to(backups);

      assertThat(content(backups.latest())).isEqualTo(content(copy));
      assertFails(ErrorCode.IN_USE, name(copy), () -> renew(owner));
    }
  }

  @Test
  void statusAfterARestartSaysThatNewChangesCannotBeRestoredYet() throws Exception {
    try (ScheduledBackups first = ScheduledBackups.start(kv, backups(), DAILY)) {
      Awaits.until(() -> first.status().archived() != null);
    }
    Instant end = backups.latest().moment();
    kv.close();
    kv = store(MmapEngine.open(MmapOptions.at(directory.resolve("store-0"))));
    CompletableFuture<Boolean> mayBackUp = new CompletableFuture<>();
    beforeWrite =
        name -> {
          if (name.endsWith(Repository.PIN)) {
            mayBackUp.join();
          }
        };
    try (ScheduledBackups second = ScheduledBackups.start(kv, backups(), DAILY)) {
      Awaits.until(() -> second.status().archived() != null);
      ScheduledBackups.Status status = second.status();
      mayBackUp.complete(true);

      assertThat(status.archived()).isEqualTo(end);
      assertThat(status.gaps()).isOne();
      assertThat(status.failures()).singleElement().asString().contains("nothing after " + end);
      Awaits.until(() -> second.status().failures().isEmpty());
      assertThat(second.status().archived()).isAfter(end);
    }
  }

  @Test
  void nextLeaderStillReportsAFailedTrial() throws Exception {
    Consumer<Restore> failing =
        restore -> {
          throw KvException.notApplied(ErrorCode.NO_SPACE, "no room");
        };
    try (ScheduledBackups first =
        ScheduledBackups.start(
            StoreExport.live(kv),
            StoreExport.live(kv).lastLocation(),
            backups(),
            DAILY,
            () -> true,
            new ScheduledBackups.Trial(last -> Instant.EPOCH, failing))) {
      Awaits.until(() -> first.status().failures().contains("the trial restore failed: no room"));
    }
    try (ScheduledBackups next =
        ScheduledBackups.start(
            StoreExport.live(kv),
            StoreExport.live(kv).lastLocation(),
            backups(),
            DAILY,
            () -> true,
            new ScheduledBackups.Trial(last -> Instant.MAX, failing))) {
      Awaits.until(() -> next.status().backup() != null);
      assertThat(next.status().failures()).contains("the trial restore failed: no room");
    }
  }

  @Test
  void scheduleDeletesTheFilesOfAKilledBackupThatFillTheLocation() throws Exception {
    new Upload(backups.repository(), Repository.DATA, 0).write(".rows", utf8("left"));
    Path left = files(Repository.DATA).get(0);
    beforeWrite =
        name -> {
          if (Files.exists(left)) {
            throw KvException.notApplied(ErrorCode.NO_SPACE, "full");
          }
        };
    try (ScheduledBackups scheduled = ScheduledBackups.start(kv, backups(), DAILY)) {
      await(() -> scheduled.status().backup() != null);
    }
    assertThat(left).doesNotExist();
  }

  private static RemoteExport remote(EmbeddedKv store) {
    return new RemoteExport(call -> RemoteExport.serve(StoreExport.live(store), call));
  }

  private void backUpFrom(Export source) {
    moment();
    Ownership ownership = new Ownership(source, backups.repository(), OwnerClaim.MAX_RENEWAL);
    ownership.awaitAdmission();
    BackupRun.run(source, backups.repository(), Backup.DEFAULT_RATE, false, ownership::check);
  }

  private EmbeddedKv reopened(int number) {
    return store(MmapEngine.open(MmapOptions.at(directory.resolve("store-" + number))));
  }

  @Test
  void rehearsalCopyIsAlsoRefusedThroughAClient() {
    try (EmbeddedKv copy = copy()) {
      backUpFrom(remote(kv));
      assertFails(ErrorCode.IN_USE, name(kv), () -> backUpFrom(remote(copy)));
    }
  }

  @Test
  void successorContinuesHoweverItIsBackedUpAndAcrossRestarts() {
    try (EmbeddedKv copy = copy()) {
      backUpFrom(remote(copy));
    }
    try (EmbeddedKv copy = reopened(1)) {
      moment();
      Backup.of(copy).to(backups);
    }
    try (EmbeddedKv copy = reopened(1)) {
      Ownership scheduled = ownership(copy);
      renew(scheduled);
      assertThat(scheduled.isHeld()).isTrue();
      scheduled.close(OwnerClaim.Report.NONE);
    }
    try (EmbeddedKv copy = reopened(1)) {
      backUpFrom(remote(copy));
    }
    assertThat(backups.list()).hasSize(4);
    assertThat(OwnerClaim.files(backups.repository())).hasSize(1);
  }

  @Test
  void successorContinuesAfterTheUpgradeThatRevealsItsId() {
    try (EmbeddedKv copy = copy()) {
      Export source = remote(copy);
      // The claims of previews 7 and earlier have no copy's ID.
      InvocationHandler withoutId =
          (proxy, method, arguments) ->
              method.getName().equals("copyId") ? "" : method.invoke(source, arguments);
      backUpFrom(
          (Export)
              Proxy.newProxyInstance(
                  Export.class.getClassLoader(), new Class<?>[] {Export.class}, withoutId));
    }
    try (EmbeddedKv copy = reopened(1)) {
      backUpFrom(remote(copy));
    }
    assertThat(backups.list()).hasSize(3);
  }

  @Test
  void formerOwnerTakesItsLocationBackFromARehearsalThatCameFirst() {
    try (EmbeddedKv production = copy()) {
      backUpFrom(remote(production));
      try (EmbeddedKv rehearsal = restored(backups.latest())) {
        backUpFrom(remote(rehearsal));
        backUpFrom(remote(production));
        assertThat(OwnerClaim.current(backups.repository()).orElseThrow().timeline())
            .isEqualTo(name(production));
      }
    }
  }

  @Test
  void oneOfTwoStoresWhoseFirstBackupsOverlapIsRefused() {
    fill(users, 1);
    try (EmbeddedKv other = store(engine())) {
      fill(other.keyspace("orders"), 1);
      duringTheNextBackup(() -> Backup.of(other).to(backups));
      assertFails(ErrorCode.IN_USE, name(other), this::backUp);
      assertThat(content(backups.latest())).isEqualTo(content(other));
    }
  }

  @Test
  void pruneKeepsTheNewestBackupOfEachStore() {
    fill(users, 1);
    try (EmbeddedKv other = store(engine())) {
      duringTheNextBackup(() -> {
        Backup.of(other).to(backups);
        moment();
      });
      BackupRun.run(
          StoreExport.live(kv), backups.repository(), Backup.DEFAULT_RATE, false, () -> {});
    }
    backups.prune(new Retention(1, 0, 0, 0, Duration.ZERO));
    assertThat(backups.list()).hasSize(2);
  }

  private void duringTheNextBackup(Runnable action) {
    beforeWrite =
        name -> {
          if (name.endsWith(".rows")) {
            beforeWrite = later -> {};
            action.run();
          }
        };
  }

  @Test
  void unreadableRecordsOfRestoresStopNoBackup() {
    try (EmbeddedKv copy = copy()) {
      beforeList =
          folder -> {
            if (folder.equals(RestoreCounter.FOLDER)) {
              throw KvException.notApplied(ErrorCode.FORBIDDEN, "access is denied");
            }
          };
      backUpFrom(remote(kv));
      assertThat(warnings).isEmpty();
      backUpFrom(remote(copy));
      assertThat(warnings).singleElement().asString().contains("access is denied");
    }
  }

  @Test
  void ownOldClaimOnAVolumeThatIsMountedLateIsNoRival() throws IOException {
    for (int start = 0; start < 2; start++) {
      Ownership earlier = ownership(kv);
      renew(earlier);
      earlier.close(OwnerClaim.Report.NONE);
      kv.close();
      kv = reopened(0);
    }
    Path location = directory.resolve("backups");
    Files.move(location, directory.resolve("volume"));
    backups = backups();
    Ownership owner = ownership(kv);
    renew(owner);
    Files.move(location, directory.resolve("hidden"));
    Files.move(directory.resolve("volume"), location);

    renew(owner);

    assertThat(OwnerClaim.current(backups.repository()).orElseThrow().timeline())
        .isEqualTo(name(kv));
  }

  @Test
  void restoreCreatesNoFolderThatBackupsNeed() {
    backUp();

    restored(backups.latest()).close();

    assertThat(directory.resolve("backups").resolve(Repository.DATA)).doesNotExist();
  }

  @Test
  void oldRehearsalCopyCannotDisplaceALaterSuccessor() {
    try (EmbeddedKv rehearsal = copy()) {
      backUpFrom(remote(kv));
      try (EmbeddedKv successor = restored(backups.latest())) {
        backUpFrom(remote(successor));
        assertFails(ErrorCode.IN_USE, name(successor), () -> backUpFrom(remote(rehearsal)));
      }
    }
  }

  @Test
  void lastBackupOfARetiredStoreDoesNotUndoATakeOver() {
    try (EmbeddedKv successor = copy()) {
      Backup.of(successor).takingOver().to(backups);
      backUpFrom(remote(kv));
      fill(successor.keyspace("users"), 3);
      backUpFrom(remote(successor));
      assertThat(content(backups.latest())).isEqualTo(content(successor));
    }
  }

  @Test
  void rehearsalCopyIsRefusedWhereAnEarlierReleaseLeftNoClaim() throws IOException {
    try (EmbeddedKv rehearsal = copy()) {
      backUpFrom(remote(kv));
      Files.delete(files(OwnerClaim.FOLDER).get(0));
      assertFails(ErrorCode.IN_USE, name(kv), () -> backUpFrom(remote(rehearsal)));
    }
  }

  @Test
  void manualClaimNeedsNoGroupThatASplitCouldReplace() {
    Layout own = StoreExport.live(kv).layout();
    Layout cluster =
        new Layout(
            own.store(),
            own.timeline(),
            own.engine(),
            List.of("n1"),
            own.pools(),
            own.keyspaces(),
            own.lastKeyspace(),
            own.millis());
    Export splitting =
        (Export)
            Proxy.newProxyInstance(
                Export.class.getClassLoader(),
                new Class<?>[] {Export.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "layout" -> cluster;
                      case "copyId" -> cluster.timeline();
                      default ->
                          throw KvException.notApplied(
                              ErrorCode.NOT_FOUND, "the group was replaced");
                    });

    new Ownership(splitting, backups.repository(), OwnerClaim.MAX_RENEWAL).awaitAdmission();

    assertThat(OwnerClaim.current(backups.repository()).orElseThrow().copy())
        .isEqualTo(cluster.timeline());
  }
}
