package dev.quoin.kv.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that has backed up to a directory restarts without it. */
final class LostDirectoryTest extends BackupFixture {
  private Path volume;
  private Path away;

  @BeforeEach
  void backUpAndRestartWithoutTheVolume() throws Exception {
    volume = directory.resolve("volume");
    reopen();
    try (ScheduledBackups first = schedule(volume)) {
      awaitHealthy(first);
    }
    reopen();
    away = Files.move(volume, directory.resolve("away"));
  }

  private void reopen() {
    kv.close();
    kv = store(MmapEngine.open(MmapOptions.at(directory.resolve("restarted"))));
  }

  private Backups backupsIn(Path location) {
    return Backups.open(
        Backups.target(location.toString(), Map.of(), platform), platform, warnings::add);
  }

  private ScheduledBackups schedule(Path location) {
    return ScheduledBackups.start(
        kv, backupsIn(location), BackupSchedule.every(Duration.ofDays(1)));
  }

  private static void awaitHealthy(ScheduledBackups scheduled) throws Exception {
    Awaits.until(
        () -> scheduled.status().backup() != null && scheduled.status().failures().isEmpty());
  }

  private void awaitLoss(ScheduledBackups scheduled) throws Exception {
    Awaits.until(() -> !scheduled.status().failures().isEmpty());
    assertThat(scheduled.status().failures().getFirst())
        .contains(volume + " have disappeared", "mount their volume");
    assertThat(scheduled.status().backup()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lossIsReportedAndNothingIsWrittenUntilTheVolumeIsMounted(boolean isMountPoint)
      throws Exception {
    if (isMountPoint) {
      Files.createDirectory(volume);
    }
    try (ScheduledBackups scheduled = schedule(volume)) {
      awaitLoss(scheduled);
      assertThat(Files.deleteIfExists(volume)).isEqualTo(isMountPoint);

      Files.move(away, volume);
      clock.advance(OwnerClaim.MAX_RENEWAL);
      awaitHealthy(scheduled);
    }
  }

  @Test
  void manualBackupStartsOverInADirectoryThatWasEmptiedOnPurpose() throws Exception {
    try (ScheduledBackups scheduled = schedule(volume);
        Backups manual = backupsIn(volume)) {
      awaitLoss(scheduled);

      Backup.of(kv).to(manual);
      clock.advance(OwnerClaim.MAX_RENEWAL);
      awaitHealthy(scheduled);
    }
  }

  @Test
  void anotherDirectoryIsANewLocation() throws Exception {
    try (ScheduledBackups scheduled = schedule(directory.resolve("other"))) {
      awaitHealthy(scheduled);
    }
    assertThat(warnings).noneMatch(warning -> warning.contains("disappeared"));
  }
}
