package dev.quoin.kv.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.core.EmbeddedKv;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The capacities in backups and archives. */
final class DefinitionsTest extends BackupFixture {
  private static final Capacity LARGE = new Capacity(1_000, 1 << 20);
  private static final Capacity SMALL = new Capacity(5, 1 << 16);

  private Archiver archive() {
    Archiver archiver = archiver();
    archiver.step(false);
    backUp();
    moment();
    archiver.step(false);
    return archiver;
  }

  private Capacity capacity(Restore restore) {
    try (EmbeddedKv copy = restored(restore)) {
      return copy.capacity("users");
    }
  }

  @Test
  void restoreToJustBeforeACapacityWasLoweredKeepsTheEntries() {
    kv.setCapacity("users", LARGE);
    Archiver archiver = archive();
    fill(users, 50);
    Instant before = moment();
    kv.setCapacity("users", SMALL);
    moment();
    archiver.step(false);

    assertThat(capacity(backups.latest())).isEqualTo(SMALL);
    assertThat(capacity(backups.at(before))).isEqualTo(LARGE);
    assertThat(content(backups.at(before)).get("users")).hasSize(50);
    assertThat(warnings).anyMatch(warning -> warning.contains("the larger one applies"));
  }

  @Test
  void idleArchiveKeepsTheCapacityOfEachPeriod() {
    fill(users, 1);
    Archiver archiver = archive();
    Map<Instant, Capacity> expected = new TreeMap<>();
    for (Capacity capacity : List.of(LARGE, SMALL, Capacity.UNLIMITED)) {
      kv.setCapacity("users", capacity);
      moment();
      archiver.step(false);
      for (int i = 0; i < 3; i++) {
        expected.put(moment(), capacity);
        archiver.step(false);
      }
    }

    assertThat(expected)
        .allSatisfy((at, capacity) -> assertThat(capacity(backups.at(at))).isEqualTo(capacity));
    assertThat(files(SupplementFile.FOLDER)).hasSize(4);
  }

  @Test
  void keyspaceThatWasDroppedLaterIsRestoredWithItsCapacity() {
    Archiver archiver = archive();
    kv.setCapacity("users", LARGE);
    fill(users, 1);
    Instant before = moment();
    kv.dropKeyspace("users");
    moment();
    archiver.step(false);

    assertThat(capacity(backups.at(before))).isEqualTo(LARGE);
  }

  @Test
  void damagedDefinitionsAreReportedAndTheEntriesRestored() throws IOException {
    kv.setCapacity("users", LARGE);
    fill(users, 3);
    backUp();
    flip(files(SupplementFile.FOLDER).get(0));

    assertThat(backups.verify().problems()).singleElement().asString().contains("capacities");
    assertThat(content(backups.latest())).isEqualTo(content(kv));
    assertThat(warnings).singleElement().asString().contains("capacities");
  }

  @Test
  void pruningRemovesOnlyTheDefinitionsOfRemovedBackups() {
    for (Capacity capacity : List.of(SMALL, LARGE)) {
      kv.setCapacity("users", capacity);
      backUp();
      moment();
    }
    backups.prune(new Retention(1, 0, 0, 0, Duration.ZERO));

    assertThat(files(SupplementFile.FOLDER)).hasSize(1);
    assertThat(capacity(backups.latest())).isEqualTo(LARGE);
  }
}
