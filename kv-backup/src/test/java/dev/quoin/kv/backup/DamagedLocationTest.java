package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores, listings and pruning of a location with damaged files. */
@Tag("extended")
final class DamagedLocationTest extends BackupFixture {
  private static final Retention NEWEST = new Retention(1, 0, 0, 0, Duration.ZERO);

  enum Fault {
    FLIPPED,
    TRUNCATED,
    EMPTY,
    MISSING,
    UNREADABLE
  }

  private final Map<Instant, Map<String, List<Entry>>> expected = new TreeMap<>();

  /** Writes two backups, and a segment after each. */
  private void writeHistory() {
    kv.setCapacity("users", new Capacity(1_000, 1 << 20));
    fill(users, 5);
    Archiver archiver = archiver();
    // The first segment would otherwise be so short that it may share a file with the second.
    clock.advanceOnEachRead(Duration.ofMillis(1));
    archiver.step(false);
    clock.advanceOnEachRead(Duration.ZERO);
    for (int i = 0; i < 2; i++) {
      expected.put(backUp().moment(), content(kv));
      moment();
      users.delete(key(i));
      users.put(key(10 + i), utf8("new"));
      moment();
      archiver.step(false);
      expected.put(backups.latest().moment(), content(kv));
      moment();
    }
  }

  private Path newestRows() {
    return files(Repository.DATA).stream()
        .filter(file -> file.toString().endsWith(".rows"))
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  private void damage(Path file, Fault fault) throws IOException {
    switch (fault) {
      case FLIPPED -> flip(file);
      case TRUNCATED ->
          Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));
      case EMPTY -> Files.write(file, new byte[0]);
      case MISSING -> Files.delete(file);
      case UNREADABLE ->
          beforeRead =
              name -> {
                if (file.endsWith(name)) {
                  throw KvException.notApplied(ErrorCode.IO_ERROR, "bad sector");
                }
              };
    }
  }

  @ParameterizedTest
  @EnumSource
  void restoreReplacesADamagedBackupWithAnEarlierOneAndTheArchive(Fault fault) throws IOException {
    writeHistory();
    List<Backups.Window> windows = backups.windows();
    damage(newestRows(), fault);
    Restore restore = backups.latest();

    assertThat(content(restore)).isEqualTo(content(kv));
    assertThat(restore.backup()).isEqualTo(backups.list().get(0).moment());
    assertThat(backups.windows()).isEqualTo(windows);
  }

  @Test
  void pruneKeepsWhatReplacesDamageThatNoOneHasFoundYet() throws IOException {
    writeHistory();
    flip(newestRows());

    assertThat(backups.prune(NEWEST).backups()).isEmpty();
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  @Test
  void pruneKeepsTheBackupAfterADamagedSegment() throws IOException {
    writeHistory();
    Instant end = backups.latest().moment();
    backUp();
    flip(files(Repository.CHANGES).get(0));

    backups.prune(new Retention(1, 0, 0, 0, Duration.ofDays(1)));

    assertThat(content(backups.at(end))).isEqualTo(content(kv));
  }

  @Test
  void windowsEndBeforeASegmentWhoseChangesAreMissing() throws IOException {
    writeHistory();
    Files.delete(files(Repository.CHANGES).get(1));
    Instant backup = backups.list().get(1).moment();

    assertThat(backups.windows()).last().isEqualTo(new Backups.Window(backup, backup));
    assertFails(ErrorCode.DAMAGED, "intact moments are " + backup, () -> content(backups.latest()));
  }

  @Test
  void unreadableFileCountsAsDamagedUntilItIsReadAgain() throws IOException {
    fill(users, 3);
    backUp();
    damage(newestRows(), Fault.UNREADABLE);

    assertThat(backups.verify().problems()).singleElement().asString().contains("bad sector");
    assertThat(backups.windows()).isEmpty();
    assertThat(content(backups.latest().skippingDamaged(warnings::add)).get("users")).isEmpty();
    backUp();
    assertThat(content(backups.latest())).isEqualTo(content(kv));

    beforeRead = name -> {};
    assertThat(backups.verify().problems()).isEmpty();
    assertThat(backups.windows()).hasSize(2);
  }

  @Test
  void pruneLeavesARunningRestoreAlone() {
    writeHistory();
    Map<String, List<Entry>> before = content(kv);
    Restore restore = backups.latest();
    beforeRead =
        name -> {
          if (name.endsWith(".rows")) {
            beforeRead = other -> {};
            clock.shiftWallTime(Duration.ofHours(1));
            Backup.of(kv).full().to(backups);
            backups.prune(NEWEST);
          }
        };

    assertThat(content(restore)).isEqualTo(before);
    assertThat(backups.prune(NEWEST).backups()).containsExactly(restore.backup());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void filesOfAKilledBackupArePrunedAfterTwoDaysWithoutANewBackup(boolean isFirst) {
    fill(users, 3);
    if (!isFirst) {
      backUp();
    }
    List<Path> needed = files(Repository.DATA);
    new Upload(backups.repository(), Repository.DATA, clock.wallMillis())
        .write(".rows", utf8("left"));
    clock.shiftWallTime(Duration.ofHours(49));

    assertThat(backups.prune(NEWEST).files()).isOne();
    assertThat(files(Repository.DATA)).isEqualTo(needed);
  }

  @Test
  void restoreWorksIfAbsentFilesAndWritesAreForbidden() {
    fill(users, 3);
    backUp();
    beforeWrite =
        name -> {
          throw KvException.notApplied(ErrorCode.FORBIDDEN, "access denied");
        };
    beforeRead =
        name -> {
          if (name.endsWith(".backup")) {
            beforeWrite.accept(name);
          }
        };

    assertThat(content(backups.latest())).isEqualTo(content(kv));
    assertThat(warnings).anyMatch(warning -> warning.contains("cannot protect this restore"));
    beforeRead = beforeWrite;
    assertFails(ErrorCode.FORBIDDEN, "access denied", backups::latest);
  }

  @Test
  void restoreReadsSeveralSegmentsAtOnce() {
    Archiver archiver = archiver();
    archiver.step(false);
    backUp();
    for (int i = 0; i < 8; i++) {
      users.put(key(0), utf8("v" + i));
      archiver.step(false);
    }
    List<Path> parts = files(Repository.CHANGES);
    CompletableFuture<Boolean> lastIsRead = new CompletableFuture<>();
    beforeRead =
        name -> {
          if (parts.get(7).endsWith(name)) {
            lastIsRead.complete(true);
          } else if (parts.get(4).endsWith(name)) {
            assertThat(lastIsRead).succeedsWithin(Duration.ofMinutes(2));
          }
        };

    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }

  static Stream<Object[]> filesAndFaults() {
    return IntStream.range(0, 18)
        .boxed()
        .flatMap(file -> Stream.of(Fault.values()).map(fault -> new Object[] {file, fault}));
  }

  @ParameterizedTest
  @MethodSource("filesAndFaults")
  @Tag("campaign")
  void restoreAfterAnyDamageAndAPruneIsExactOrNamesTheLoss(int number, Fault fault)
      throws IOException {
    writeHistory();
    List<Path> all =
        Stream.of(
                Repository.BACKUPS,
                Repository.DATA,
                Repository.LOG,
                Repository.CHANGES,
                SupplementFile.FOLDER)
            .flatMap(folder -> files(folder).stream())
            .toList();
    assertThat(all).hasSize(18);
    Path file = all.get(number);
    damage(file, fault);

    backups.prune(new Retention(1, 0, 0, 0, Duration.ofDays(1)));
    expected.put(backUp().moment(), content(kv));
    Set<Instant> lost = new HashSet<>();
    expected.forEach((moment, entries) -> {
      warnings.clear();
      try (EmbeddedKv copy = restored(backups.at(moment))) {
        assertThat(content(copy)).isEqualTo(entries);
        if (!copy.capacity("users").equals(kv.capacity("users"))) {
          assertThat(warnings.toString()).contains(file.getFileName().toString());
        }
      } catch (KvException e) {
        assertThat(e)
            .hasMessageContaining(
                e.code() == ErrorCode.DAMAGED
                    ? file.getFileName().toString()
                    : "do not cover " + moment);
        lost.add(moment);
      }
    });

    List<Backups.Window> windows = backups.windows();
    assertThat(expected.keySet())
        .filteredOn(moment ->
            windows.stream()
                .allMatch(
                    window -> moment.isBefore(window.first()) || moment.isAfter(window.last())))
        .containsExactlyInAnyOrderElementsOf(lost);
    backUp();
    assertThat(content(backups.latest())).isEqualTo(content(kv));
  }
}
