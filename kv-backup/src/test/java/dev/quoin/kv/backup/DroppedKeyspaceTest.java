package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
final class DroppedKeyspaceTest extends BackupFixture {
  private static final Pattern DROP = Pattern.compile("dropped after (\\S+Z)");

  private Archiver archiver;

  @BeforeEach
  void startArchiving() {
    archiver = archiver();
    archiver.step(false);
    backUp();
  }

  /** Writes entries, each in an archive segment of its own. */
  private void write(String keyspace, int count) {
    for (int i = 0; i < count; i++) {
      moment();
      kv.keyspace(keyspace).put(key(i), utf8("x"));
      moment();
      archiver.step(false);
    }
  }

  private void dropUsers() {
    kv.dropKeyspace("users");
    moment();
    archiver.step(false);
  }

  private List<Instant> dropsInTheError() {
    String message = catchThrowable(() -> backups.latest().keyspace("users")).getMessage();
    return DROP.matcher(message).results().map(drop -> Instant.parse(drop.group(1))).toList();
  }

  private int usersAt(Instant moment) {
    return content(backups.at(moment)).get("users").size();
  }

  @Test
  void lastRestorePointOfADroppedKeyspaceIsFoundDespiteLaterBackups() {
    write("users", 1);
    backUp();
    write("users", 6);
    dropUsers();
    write("orders", 3);
    backUp();

    List<Instant> drops = dropsInTheError();
    assertThat(drops).map(this::usersAt).containsExactly(6);
    Instant last = drops.get(0);
    assertFails(
        ErrorCode.NOT_FOUND,
        last.toString(),
        () -> backups.at(last.plusMillis(1)).keyspace("users"));
  }

  @Test
  void errorNamesARecentDropOfAKeyspaceThatWasFilledAgainLongAfterItsFirst() {
    write("users", 1);
    backUp();
    dropUsers();
    write("orders", 20);
    write("users", 2);
    dropUsers();

    assertThat(dropsInTheError()).map(this::usersAt).containsExactly(2, 1);
  }

  @Test
  void oldDropIsFoundWithoutReadingTheWholeArchive() {
    write("users", 1);
    backUp();
    dropUsers();
    write("orders", 200);
    AtomicInteger reads = new AtomicInteger();
    beforeRead = name -> reads.incrementAndGet();

    List<Instant> drops = dropsInTheError();
    assertThat(reads).hasValueLessThan(150);
    assertThat(drops).map(this::usersAt).containsExactly(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keyspaceThatWasCreatedAgainLeadsToTheDropped(boolean isBackedUpSince) {
    write("users", 3);
    dropUsers();
    write("users", 1);
    if (isBackedUpSince) {
      backUp();
    }

    assertThat(DroppedKeyspace.replacedIn(backups.latest(), "users").map(this::usersAt))
        .contains(3);
    assertThat(content(backups.latest()).get("users")).hasSize(1);
    assertThat(warnings).isEmpty();
  }

  @Test
  void restartOfTheApplicationIsNotTakenForADrop() {
    write("users", 1);
    backUp();
    archiver.step(true);
    kv.close();
    moment();
    kv = store(MmapEngine.open(MmapOptions.at(directory.resolve("store-0"))));
    startArchiving();
    write("users", 2);

    assertThat(DroppedKeyspace.replacedIn(backups.latest(), "users")).isEmpty();
    dropUsers();
    assertThat(dropsInTheError()).map(this::usersAt).containsExactly(2);
  }
}
