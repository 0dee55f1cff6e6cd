package dev.quoin.kv.cli;

import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The permissions of stores, dumps, backups, restores and salvages. */
@DisabledOnOs(OS.WINDOWS)
class PrivateFilesTest {
  private static final String OPEN = "rwxr-xr-x";

  @TempDir Path home;
  private final CommandLineFixture kv = new CommandLineFixture();

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "lmdb", "rocks"})
  void newDirectoriesAndDumpsArePrivate(String engine) throws IOException {
    List<Path> places =
        Stream.of("store", "backups", "restored", "saved").map(home::resolve).toList();
    fill(engine, places);
    for (Path place : places) {
      assertThat(mode(place)).as("%s", place).isEqualTo("rwx------");
    }
    kv.succeed("dump", home.resolve("dump.tsv"), "--data", places.get(0));
    assertThat(mode(home.resolve("dump.tsv"))).isEqualTo("rw-------");
  }

  /** RocksDB creates its files itself, so only their directory protects them. */
  @ParameterizedTest
  @ValueSource(strings = {"mmap", "lmdb"})
  void openDirectoriesKeepTheirModesAndGetPrivateContents(String engine) throws IOException {
    List<Path> places = new ArrayList<>();
    for (String name : List.of("store", "backups", "restored", "saved")) {
      places.add(directory(name, OPEN));
    }
    fill(engine, places);
    for (Path place : places) {
      assertThat(mode(place)).isEqualTo(OPEN);
      try (Stream<Path> contents = Files.list(place)) {
        List<Path> files = contents.toList();
        assertThat(files).isNotEmpty();
        for (Path file : files) {
          assertThat(mode(file)).as("%s", file).endsWith("------");
        }
      }
    }
  }

  @Test
  void directoryThatIsOpenOnlyToItsGroupStaysShared() throws IOException {
    String byUmask = mode(Files.createFile(home.resolve("usual"))).substring(0, 6);
    Path backups = directory("backups", "rwxr-x---");
    kv.succeed("put", "tea", "3", "--data", home.resolve("store"));
    kv.succeed("backup", "create", "--to", backups, "--data", home.resolve("store"));
    try (Stream<Path> contents = Files.walk(backups)) {
      List<Path> files = contents.filter(Files::isRegularFile).toList();
      assertThat(files).isNotEmpty();
      for (Path file : files) {
        assertThat(mode(file)).as("%s", file).isEqualTo(byUmask + "---");
      }
    }
  }

  @Test
  void missingParentsGetTheUsualMode() throws IOException {
    kv.succeed("put", "tea", "3", "--data", home.resolve("parent/store"));
    assertThat(mode(home.resolve("parent")))
        .isEqualTo(mode(Files.createDirectory(home.resolve("usual"))));
  }

  private void fill(String engine, List<Path> places) {
    Path store = places.get(0);
    kv.succeed("put", "tea", "3", "--data", store, "--engine", engine);
    kv.succeed("backup", "create", "--to", places.get(1), "--data", store);
    kv.succeed("restore", "--from", places.get(1), "--data", places.get(2), "--engine", engine);
    kv.succeed("salvage", "--data", store, "--to", places.get(3));
  }

  private Path directory(String name, String mode) throws IOException {
    return Files.setPosixFilePermissions(
        Files.createDirectory(home.resolve(name)), fromString(mode));
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
