package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may read a dump. */
@DisabledOnOs(OS.WINDOWS)
class DumpPermissionsTest {
  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  @ParameterizedTest
  @ValueSource(strings = {"rw-------", "rw-rw----", "r--------"})
  void dumpKeepsThePermissionsOfTheFileThatItReplaces(String mode) throws IOException {
    Path file = Files.createFile(directory.resolve("dump.tsv"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    Files.writeString(directory.resolve("dump.tsv.partial"), "left by an interrupted dump");
    kv.succeed("put", "tea", "3", "--data", directory.resolve("store"));

    kv.succeed("dump", file, "--data", directory.resolve("store"));

    assertThat(file).hasContent("tea\t3\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo(mode);
  }

  @ParameterizedTest
  @CsvSource({"rwxr-x---, true", "rwxr-xr-x, false", "rwx------, false"})
  void newDumpIsSharedOnlyInADirectoryThatIsSharedWithAGroup(String mode, boolean isShared)
      throws IOException {
    Path exports = Files.createDirectory(directory.resolve("exports"));
    Files.setPosixFilePermissions(exports, PosixFilePermissions.fromString(mode));
    // The group gets what the umask allows, as for any other file.
    Set<PosixFilePermission> expected =
        Files.getPosixFilePermissions(Files.createFile(exports.resolve("other")));
    expected.retainAll(PosixFilePermissions.fromString(isShared ? "rw-rw----" : "rw-------"));
    kv.succeed("put", "tea", "3", "--data", directory.resolve("store"));

    kv.succeed("dump", exports.resolve("dump.tsv"), "--data", directory.resolve("store"));

    assertThat(Files.getPosixFilePermissions(exports.resolve("dump.tsv"))).isEqualTo(expected);
  }
}
