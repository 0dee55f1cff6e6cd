package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Refusals.assertRefused;
import static dev.quoin.kv.tck.Samples.key;
import static dev.quoin.kv.tck.Samples.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

/** Tests the engine's directory: locking, the marker file, and rejection of foreign directories. */
@SuppressWarnings("JUnitMethodInvoked") // Some tests repeat another one before they check more.
abstract class DirectoryTck extends StorageSuite {
  private static final int FUTURE_FORMAT = 999_999_999;

  private final FileStore files = Platform.system().files();

  DirectoryTck(EngineUnderTest subject) {
    super(subject);
  }

  @Test
  void aDirectoryCannotBeOpenedTwiceInOneProcess() throws IOException {
    put(1);
    assertRefused(ErrorCode.IN_USE, () -> open(home()));
    assertRefused(ErrorCode.IN_USE, () -> open(scratch.resolve(".").resolve("engine")));
    // Windows ignores case, and lets only privileged users create symbolic links.
    Path alias =
        OS.WINDOWS.isCurrentOs()
            ? scratch.resolve("ENGINE")
            : Files.createSymbolicLink(scratch.resolve("link"), home());
    assertRefused(ErrorCode.IN_USE, () -> open(alias));
    put(2);
  }

  @Test
  @Tag(DURABILITY)
  void entriesSurviveRefusedOpens() throws IOException {
    aDirectoryCannotBeOpenedTwiceInOneProcess();
    reopen();
    assertThat(Samples.pairs(engine, table)).hasSize(2);
  }

  @Test
  void aDirectoryCannotBeOpenedByTwoProcesses() {
    put(1);
    List<String> arguments = new ArrayList<>(List.of(home().toString()));
    arguments.addAll(subject.asArguments());
    try (ChildJvm child =
        ChildJvm.startToKill(
            List.of(), OpeningChild.class, arguments, scratch.resolve("child-errors"))) {
      child.send("open");
      assertThat(child.receive()).as("open by a second process").isEqualTo(ErrorCode.IN_USE.name());
      put(2);
      engine.close();
      child.send("open");
      assertThat(child.receive()).as("open after the owner closed").isEqualTo(OpeningChild.OPENED);
      assertRefused(ErrorCode.IN_USE, () -> open(home()));
      child.kill();
    }
    engine = open(home());
  }

  @Test
  @Tag(DURABILITY)
  void entriesSurviveOpensByAnotherProcess() {
    aDirectoryCannotBeOpenedByTwoProcesses();
    assertThat(Samples.pairs(engine, engine.table("t"))).hasSize(2);
  }

  @Test
  void openCreatesMissingParentDirectories() {
    Path deep = scratch.resolve("a").resolve("b").resolve("c");
    open(deep).table("t");
    assertThat(deep).isDirectory();
  }

  @Test
  void openCreatesAnEmptyEngineInAnEmptyDirectory() throws IOException {
    Path empty = Files.createDirectory(scratch.resolve("empty"));
    assertThat(open(empty).tableNames()).isEmpty();
  }

  @Test
  void openFailsWhenThePathIsARegularFile() throws IOException {
    Path file = Files.writeString(scratch.resolve("file"), "mine");
    assertRefused(List.of(ErrorCode.IO_ERROR, ErrorCode.INVALID_ARGUMENT), () -> open(file));
    assertThat(file).hasContent("mine");
  }

  @Test
  void openFailsWithAWrongEngineErrorOnAnotherEnginesDirectory() throws IOException {
    put(1);
    engine.close();
    byte[] marker = Files.readAllBytes(markerFile());
    EngineDirectory.mark(files, home(), "othername", 1);
    assertRefused(ErrorCode.WRONG_ENGINE, () -> open(home()));
    assertOpensWithMarker(marker);
  }

  @Test
  void openFailsWithAFormatTooNewErrorWhenTheFormatIsNewer() throws IOException {
    put(1);
    engine.close();
    byte[] marker = Files.readAllBytes(markerFile());
    EngineDirectory.mark(files, home(), subject.factory().name(), FUTURE_FORMAT);
    assertRefused(ErrorCode.FORMAT_TOO_NEW, () -> open(home()));
    assertOpensWithMarker(marker);
  }

  @Test
  void openFailsWithACorruptionErrorWhenTheMarkerFileIsCorrupt() throws IOException {
    put(1);
    engine.close();
    byte[] marker = Files.readAllBytes(markerFile());
    for (int i = 0; i < marker.length; i++) {
      byte[] flipped = marker.clone();
      flipped[i] ^= 0x04;
      Files.write(markerFile(), flipped);
      assertRefused(ErrorCode.DAMAGED, () -> open(home()));
      Files.write(markerFile(), Arrays.copyOf(marker, i));
      assertRefused(ErrorCode.DAMAGED, () -> open(home()));
    }
    assertOpensWithMarker(marker);
  }

  private Path markerFile() {
    return home().resolve(EngineDirectory.MARK);
  }

  private void assertOpensWithMarker(byte[] marker) throws IOException {
    Files.write(markerFile(), marker);
    engine = open(home());
    table = engine.table("t");
  }

  @Test
  @Tag(DURABILITY)
  void entriesSurviveOpensThatTheMarkerFileRefuses() throws IOException {
    put(2);
    openFailsWithAWrongEngineErrorOnAnotherEnginesDirectory();
    openFailsWithAFormatTooNewErrorWhenTheFormatIsNewer();
    openFailsWithACorruptionErrorWhenTheMarkerFileIsCorrupt();
    assertThat(Samples.keys(engine, table, ScanRange.all())).containsExactly(key(1), key(2));
  }

  @Test
  void aDirectoryWithForeignFilesIsRefusedAndUnchanged() throws IOException {
    Path foreign = Files.createDirectory(scratch.resolve("foreign"));
    Files.writeString(foreign.resolve("letter.txt"), "mine");
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> open(foreign));
    assertThat(foreign.resolve("letter.txt")).hasContent("mine");
    assertThat(foreign.resolve(EngineDirectory.MARK)).doesNotExist();
  }

  @Test
  @Tag(DURABILITY)
  void aDirectoryWithoutItsMarkerFileIsRefusedAndUnchanged() throws IOException {
    put(1);
    engine.close();
    byte[] marker = Files.readAllBytes(markerFile());
    Files.delete(markerFile());
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> open(home()));
    assertOpensWithMarker(marker);
    assertThat(engine.get(table, key(1))).isEqualTo(value(1));
  }

  @Test
  void aPartiallyCreatedEngineIsRecreated() throws IOException {
    put(1);
    engine.close();
    Files.delete(markerFile());
    Files.write(home().resolve("QUOIN.making"), new byte[0]);
    Files.writeString(home().resolve("half-made"), "x");
    engine = open(home());
    assertThat(engine.tableNames()).isEmpty();
  }

  @Test
  @Tag(DURABILITY)
  void aRecreatedEngineKeepsItsEntries() throws IOException {
    aPartiallyCreatedEngineIsRecreated();
    reopen();
    put(2);
    reopen();
    assertThat(Samples.pairs(engine, table)).hasSize(1);
  }

  @Test
  void aFailedOpenReleasesTheDirectoryLock() throws IOException {
    engine.close();
    byte[] marker = Files.readAllBytes(markerFile());
    Files.write(markerFile(), new byte[3]);
    for (int i = 0; i < 5; i++) {
      assertRefused(ErrorCode.DAMAGED, () -> open(home()));
    }
    Files.write(markerFile(), marker);
    engine = open(home());
  }

  @Test
  @Tag(DURABILITY)
  void tablesSurviveFailedOpens() throws IOException {
    aFailedOpenReleasesTheDirectoryLock();
    assertThat(engine.tableNames()).containsExactly("t");
  }

  @Test
  @Tag(DURABILITY)
  void aMovedOrCopiedEngineDirectoryOpensWithAllItsData() throws IOException {
    putAll(0, 100);
    engine.close();
    Path moved = Files.move(home(), scratch.resolve("moved"));
    Path copied = Files.createDirectory(scratch.resolve("copied"));
    try (Stream<Path> all = Files.list(moved)) {
      for (Path file : all.toList()) {
        Files.copy(file, copied.resolve(file.getFileName()));
      }
    }
    for (Path directory : List.of(moved, copied)) {
      StorageEngine reopened = open(directory);
      assertThat(Samples.pairs(reopened, reopened.table("t"))).as("%s", directory).hasSize(100);
      reopened.verify();
    }
  }

  @Test
  void enginesInDifferentDirectoriesAreIndependent() {
    StorageEngine other = open(scratch.resolve("other"));
    put(1);
    assertThat(other.tableNames()).isEmpty();
    assertThat(Samples.pairs(other, other.table("t"))).isEmpty();
    other.close();
    put(2);
    assertThat(Samples.pairs(engine, table)).hasSize(2);
  }

  @Test
  void openingAndClosingManyTimesLeavesNoFileOpen() {
    var system = ManagementFactory.getOperatingSystemMXBean();
    assumeTrue(system instanceof UnixOperatingSystemMXBean, "this JVM cannot count open files");
    var counter = (UnixOperatingSystemMXBean) system;
    reopen();
    long before = counter.getOpenFileDescriptorCount();
    for (int i = 0; i < 25; i++) {
      put(i);
      Samples.pairs(engine, table);
      reopen();
    }
    assertThat(counter.getOpenFileDescriptorCount() - before).as("leaked files").isLessThan(10);
  }

  @Test
  @Tag(DURABILITY)
  void entriesSurviveManyReopens() {
    openingAndClosingManyTimesLeavesNoFileOpen();
    assertThat(Samples.pairs(engine, table)).hasSize(25);
  }
}
