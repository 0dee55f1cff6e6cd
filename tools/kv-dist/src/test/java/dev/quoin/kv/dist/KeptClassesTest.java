package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code bin/kv} caches between starts, with a fake Java that prints its flags. */
class KeptClassesTest {
  private static final String FAKE_JAVA =
      """
      #!/bin/sh
      [ "$1" != -version ] || { echo "openjdk version \\"$(cat "$0.version")\\"" >&2; exit; }
      for word; do
        case $word in
          -XX:DumpLoadedClassList=* | -XX:SharedArchiveFile=*/new/classes) echo some >"${word#*=}" ;;
        esac
      done
      echo "$@"
      """;
  private static final String ARCHIVE_FLAG = "-XX:SharedArchiveFile=";

  @TempDir Path directory;

  private Path java;
  private Path jar;

  @BeforeEach
  void install() throws IOException {
    Path bin = Files.createDirectories(directory.resolve("quoin/bin"));
    Files.copy(Path.of("src/main/dist/bin/kv"), bin.resolve("kv"));
    jar = Files.createDirectories(directory.resolve("quoin/lib")).resolve("quoin.jar");
    installJar("one");
    java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, FAKE_JAVA);
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    setJavaVersion("25.0.1");
  }

  /** Replaces the jar as tar does: with a new inode and the same modification time. */
  private void installJar(String content) throws IOException {
    Path unpacked = Files.writeString(jar.resolveSibling("unpacked"), content);
    Files.setLastModifiedTime(unpacked, FileTime.fromMillis(0));
    Files.deleteIfExists(jar);
    Files.move(unpacked, jar);
  }

  private void setJavaVersion(String version) throws IOException {
    Files.writeString(java.resolveSibling("java.version"), version);
  }

  @Test
  void launcherIgnoresTheClassDataArchiveOfAnotherRelease() throws Exception {
    assertThat(kv()).doesNotContain(ARCHIVE_FLAG);
    awaitArchive();
    assertThat(kv()).contains(ARCHIVE_FLAG);
    Path before = Files.createLink(directory.resolve("prevents-inode-reuse"), jar);
    installJar("two");
    assertThat(jar).hasSize(Files.size(before));
    assertThat(kv("scan")).doesNotContain(ARCHIVE_FLAG);
  }

  @Test
  void launcherQueriesTheJavaVersionOnEveryStartIfTheJdkHasNoReleaseFile() throws Exception {
    kv();
    awaitArchive();
    assertThat(kv()).contains(ARCHIVE_FLAG);
    setJavaVersion("24.0.2");
    assertThat(run(2, cache(), launcher(), "version"))
        .isEqualTo("kv: Java 24 is too old; set JAVA_HOME to Java 25 or later\n");
  }

  @Test
  void launcherCachesTheJavaVersionFromTheJdkReleaseFile() throws Exception {
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    setJavaVersion("17");
    kv();
    awaitArchive();
    Files.delete(directory.resolve("jdk/release"));
    assertThat(kv()).contains(ARCHIVE_FLAG);
  }

  @Test
  void launcherIgnoresTheClassDataArchiveIfItsVersionFileIsTruncated() throws Exception {
    kv();
    Path stamp = awaitArchive();
    Files.writeString(stamp, "");
    assertThat(kv("scan")).contains("scan").doesNotContain(ARCHIVE_FLAG);
  }

  /** In a container, nothing would reap such a process. */
  @Test
  void launcherStartsNoBackgroundProcessWithoutACache() throws Exception {
    assertThat(trace("/dev/null")).content().doesNotContain("create_archive");
    Path withCache = trace(directory.resolve("cache").toString());
    awaitArchive();
    assertThat(withCache).content().contains("create_archive");
  }

  /**
   * Returns a file with the shell's trace of a short command. A pipe would close when the launcher
   * exits, and end a background process that is still writing its trace.
   */
  private Path trace(String cache) throws Exception {
    Path trace = Files.createTempFile(directory, "trace", ".txt");
    run(0, cache, "sh", "-c", "sh -x \"$0\" version 2>\"$1\"", launcher(), trace.toString());
    return trace;
  }

  /** Runs a short command, which triggers the creation of the class data archive. */
  private String kv() throws Exception {
    return kv("version");
  }

  private String kv(String command) throws Exception {
    return run(0, cache(), launcher(), command);
  }

  private String cache() {
    return directory.resolve("cache").toString();
  }

  private String launcher() {
    return directory.resolve("quoin/bin/kv").toString();
  }

  private String run(int exitCode, String cache, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("KV_"));
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().put("KV_CACHE", cache);
    Process process = builder.start();
    String flags = Distribution.text(process);
    assertThat(process.waitFor()).as(flags).isEqualTo(exitCode);
    return flags;
  }

  /** Waits for the class data archive, and returns the stamp file that identifies its inputs. */
  private Path awaitArchive() throws Exception {
    Path cache = Path.of(directory.resolve("cache") + directory.resolve("quoin").toString() + java);
    while (!Files.exists(cache.resolve("made-of")) || Files.exists(cache.resolve("new"))) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    return cache.resolve("made-of");
  }
}
