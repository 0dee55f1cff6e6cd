package dev.quoin.kv.cli.admin;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.Finding;
import dev.quoin.kv.core.Salvage;
import dev.quoin.kv.core.VerifyListener;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class SalvageCommandTest {
  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();
  private Path data;
  private Path saved;

  @BeforeEach
  void choosePaths() {
    data = directory.resolve("store");
    saved = directory.resolve("saved");
  }

  private void load(String engine) throws IOException {
    Path file =
        Files.write(
            directory.resolve("orders.tsv"),
            IntStream.range(100, 200).mapToObj(i -> "order" + i + "\tcontent-" + i).toList());
    assertThat(kv.run("load", file, "--data", data, "--engine", engine).code()).isZero();
  }

  private Map<Path, Bytes> files() throws IOException {
    Map<Path, Bytes> files = new TreeMap<>();
    for (Path file : Platform.system().files().list(data)) {
      files.put(file, Bytes.copyOf(Files.readAllBytes(file)));
    }
    return files;
  }

  private void damage(String text) throws IOException {
    for (Path file : files().keySet()) {
      String content = Files.readString(file, StandardCharsets.ISO_8859_1);
      Files.writeString(
          file, content.replace(text, "X" + text.substring(1)), StandardCharsets.ISO_8859_1);
    }
  }

  private Answer salvage(Path to) {
    return kv.run("salvage", "--data", data, "--to", to);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void verifyAndSalvageCommandsListEveryDamagedKeyWithoutModifyingTheSource(boolean withoutIndex)
      throws IOException {
    load("mmap");
    damage("content-110");
    damage("order150");
    if (withoutIndex) {
      Files.delete(data.resolve("INDEX"));
      assertThat(kv.run("count", "--data", data).err()).contains("kv salvage");
    }
    Map<Path, Bytes> before = files();
    Answer verified = kv.run("verify", "--data", data, "-w", "json");
    assertThat(verified.code()).isEqualTo(5);
    assertThat(verified.err()).contains("key order110", "key order150");
    assertThat(verified.out()).contains("\"entries\":100", "\"damaged\":2");
    Answer salvaged = kv.run("salvage", "--data", data, "--to", saved, "--json");
    assertThat(salvaged.code()).isZero();
    assertThat(salvaged.out())
        .contains("\"key\":\"order110\"", "\"key\":\"order150\"", "\"lost\":2");
    assertThat(files()).isEqualTo(before);
    assertThat(kv.run("verify", "--data", saved).out())
        .startsWith("98 entries in 1 keyspaces, 0 damaged");
  }

  @Test
  void verifyInAShellNamesEveryDamagedValue() throws IOException {
    load("mmap");
    damage("content-110");
    damage("content-111");
    Answer answer = kv.withInput("verify\n").run("shell", "--data", data);
    assertThat(answer.code()).isEqualTo(5);
    assertThat(answer.err()).contains("key order110", "key order111");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void salvageCommandKeepsVersionsAndExpiriesWhenTheEngineIdFileIsCorrupt(String engine)
      throws IOException {
    load(engine);
    kv.run("put", "session", "x", "--ttl", "1h", "--data", data);
    String entries = kv.run("scan", "--data", data, "-w", "json").out();
    Files.writeString(data.resolve(EngineDirectory.MARK), "garbage");
    assertThat(kv.run("verify", "--data", data).code()).isEqualTo(5);
    assertThat(salvage(saved).out())
        .contains("saved 101 entries", " 0 named keys lost, 0 unidentified");
    assertThat(kv.run("scan", "--data", saved, "--engine", engine, "-w", "json").out())
        .isEqualTo(entries);
    assertThat(Integer.parseInt(kv.run("ttl", "session", "--data", saved).out().strip()))
        .isBetween(3000, 3600);
  }

  @Test
  void salvageCommandPreservesTheMaxValueSizeOfAKeyspace() {
    try (EmbeddedKv store =
        EmbeddedKv.open(
            MmapEngine.open(MmapOptions.at(data)),
            EmbeddedOptions.defaults().valueLimitBytes(1024))) {
      store.keyspace("default").put(utf8("a"), utf8("b"));
    }
    assertThat(salvage(saved).code()).isZero();
    assertThat(kv.run("put", "a", "v".repeat(1025), "--data", saved).code()).isEqualTo(2);
  }

  @Test
  void salvageCommandRecoversEntriesIntoANewKeyspaceWhenTheManifestIsMissing() throws IOException {
    load("mmap");
    Files.delete(data.resolve("MANIFEST"));
    assertThat(salvage(saved).out()).contains("lost: keyspace default", "keyspace salvaged-2");
    assertThat(kv.run("count", "--data", saved, "--keyspace", "salvaged-2").out())
        .isEqualTo("100\n");
  }

  /** Writes keys into small segments, each of which holds about 50. */
  private void put(String keyspace, int from, int to) {
    try (EmbeddedKv store = open(Platform.system().files(), data)) {
      IntStream.range(from, to)
          .forEach(i -> store.keyspace(keyspace).put(utf8("key" + i), utf8("v".repeat(20))));
    }
  }

  @Test
  void missingSegmentFileIsReportedOnceAndOnlyOlderKeysAreListedAsSuspect() throws IOException {
    put("default", 100, 300);
    Files.delete(data.resolve("INDEX"));
    Files.delete(data.resolve(SegmentFiles.name(2)));
    assertThat(salvage(saved).out())
        .containsOnlyOnce(".seg")
        .contains("is missing", " more; ")
        .hasLineCount(13);
    assertThat(kv.run("verify", "--data", data).err()).contains(" more; ").doesNotContain("key140");
    assertThat(kv.run("verify", "--data", data, "-w", "json").err())
        .contains("key100", "key140")
        .doesNotContain("key2", " more; ");
  }

  @Test
  void salvageCommandPrintsTheKeysThatWereInAMissingSegmentFile() throws IOException {
    put("default", 100, 300);
    Files.delete(data.resolve(SegmentFiles.name(2)));
    assertThat(salvage(saved).out())
        .contains("key key160", "key key190")
        .doesNotContain("harmless");
  }

  @Test
  void salvageCommandRecoversOnlyUserKeyspacesWhenManifestAndMetadataAreLost() throws IOException {
    put("default", 100, 200);
    try (MmapEngine engine = MmapEngine.open(MmapOptions.at(data))) {
      engine.put(
          engine.table(StoreLayout.SESSIONS),
          utf8("s"),
          MetaRecord.seal(utf8("s"), utf8("x")),
          Durability.BUFFERED);
    }
    Files.delete(data.resolve("MANIFEST"));
    Files.delete(data.resolve(SegmentFiles.name(1)));
    assertThat(salvage(saved).out()).contains("in 1 keyspaces", " 0 named keys lost");
    assertThat(kv.run("scan", "--data", saved, "--keyspace", "salvaged-1").out())
        .contains("key199");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void salvageCommandRecoversEntriesThatAnOutdatedManifestDoesNotCover(boolean newTable)
      throws IOException {
    put("default", 0, 1);
    byte[] outdated = Files.readAllBytes(data.resolve("MANIFEST"));
    int entries = newTable ? 5 : 200;
    put(newTable ? "other" : "default", 0, entries);
    Files.write(data.resolve("MANIFEST"), outdated);
    assertFails(kv.run("verify", "--data", data), 5, "older than the segments");
    assertThat(salvage(saved).code()).isZero();
    assertThat(
            kv.run("count", "--data", saved, "--keyspace", newTable ? "salvaged-3" : "default")
                .out())
        .isEqualTo(entries + "\n");
  }

  @Test
  void aStoreCreatedInTheTargetDuringASalvageIsNotOverwritten() throws IOException {
    load("mmap");
    damage("content-110");
    VerifyListener application =
        new VerifyListener() {
          @Override
          public void found(Finding finding) {
            assertThat(kv.run("put", "a", "new", "--data", saved).code()).isZero();
          }
        };
    assertThatThrownBy(() -> Salvage.of(new MmapEngineFactory(), data).to(saved, application))
        .hasMessageContaining("is not empty");
    assertThat(kv.run("get", "a", "--data", saved).out()).startsWith("new");
  }

  @Test
  void readOnlyStoreRejectsLeaseCreationAsUnsupported() {
    put("default", 0, 1);
    try (EmbeddedKv store =
        EmbeddedKv.open(MmapEngine.open(MmapOptions.builder(data).readOnly(true).build()))) {
      assertThatThrownBy(() -> store.lease(Duration.ofSeconds(10)))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
    }
  }

  @Test
  void errorForAStoreOnAReadOnlyFileSystemSuggestsTheReadOnlyOption() {
    FileStore mount =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public AutoCloseable lock(Path file) throws IOException {
            throw new FileSystemException(file.toString(), null, "Read-only file system");
          }
        };
    assertThatThrownBy(() -> open(mount, data)).hasMessageNotContaining("readOnly");
    put("default", 0, 1);
    assertThatThrownBy(() -> open(mount, data)).hasMessageContaining("readOnly(true)");
  }

  @Test
  void aReadOnlyStoreCanBeReadAndBackedUp() throws IOException {
    load("mmap");
    Map<Path, Bytes> before = files();
    assertThat(kv.run("dump", "--data", data, "--set", "read-only=true").out()).hasLineCount(100);
    for (int i = 0; i < 2; i++) {
      assertThat(
              kv.run("backup", "create", "--to", saved, "--data", data, "--set", "read-only=true")
                  .code())
          .isZero();
    }
    assertFails(kv.run("put", "a", "b", "--data", data, "--set", "read-only=true"), 2, "read-only");
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void salvageRejectsUnsuitableSourceAndTargetDirectories() throws IOException {
    assertFails(salvage(saved), 2, "no store");
    load("mmap");
    assertFails(salvage(directory), 2, "not empty");
    assertFails(salvage(directory.resolve("orders.tsv")), 2, "is a file");
    assertFails(salvage(data), 2, "inside the store");
    assertFails(
        salvage(Files.createSymbolicLink(directory.resolve("link"), data).resolve("a/b")),
        2,
        "inside the store");
    try (MmapEngine engine = MmapEngine.open(MmapOptions.at(data))) {
      assertFails(salvage(saved), 3, "in use");
      StoreLayout.REPLICA.mark(engine);
    }
    assertFails(salvage(saved), 2, "rebuilt from the other nodes");
    EngineDirectory.mark(Platform.system().files(), data, "node", 1);
    assertFails(salvage(saved), 2, "type node");
    assertThat(saved).doesNotExist();
  }

  @Test
  void salvagingAStoreOntoAFullDiskFailsAndLeavesTheTargetDirectoryEmpty() throws IOException {
    load("mmap");
    FileStore full =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            if (to.equals(saved.resolve(EngineDirectory.MARK))) {
              throw new DiskFullException("no space for " + to);
            }
            super.rename(from, to);
          }
        };
    Salvage salvage =
        Salvage.of(new MmapEngineFactory(), data).platform(Platform.system().withFiles(full));
    assertThatThrownBy(() -> salvage.to(saved, VerifyListener.NONE))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE));
    assertThat(saved).isEmptyDirectory();
    assertThat(salvage(saved).code()).isZero();
  }

  @Test
  void powerLossWhileSalvagingAStoreLeavesEitherACompleteCopyOrNone() {
    CrashableFiles source = new CrashableFiles();
    try (EmbeddedKv store = open(source, data)) {
      store.keyspace("a").put(utf8("k"), utf8("v"));
    }
    boolean finished = false;
    for (int step = 1; !finished; step++) {
      CrashableFiles disk = source.afterKill();
      disk.losePowerAt(disk.operations() + step);
      try {
        Salvage.of(new MmapEngineFactory(), data)
            .platform(new VirtualTime(1).platform().withFiles(disk))
            .settings(Map.of("segment-bytes", "4096"))
            .to(saved, VerifyListener.NONE);
        finished = true;
      } catch (KvException e) {
        assertThat(disk.isLost()).as("%s", e).isTrue();
      }
      CrashableFiles after = disk.afterPowerLoss(step);
      if (finished || EngineDirectory.engineAt(after, saved) != null) {
        try (EmbeddedKv store = open(after, saved)) {
          assertThat(store.keyspace("a").get(utf8("k"))).isPresent();
        }
      }
    }
  }

  private static EmbeddedKv open(FileStore files, Path path) {
    return EmbeddedKv.open(
        MmapEngine.open(
            MmapOptions.builder(path)
                .segmentBytes(4096)
                .platform(new VirtualTime(1).platform().withFiles(files))
                .build()),
        // The watermarks of syncs would move the keys to other segments.
        EmbeddedOptions.defaults().durability(Durability.BUFFERED));
  }

  private static void assertFails(Answer answer, int code, String message) {
    assertThat(answer.err()).contains(message);
    assertThat(answer.code()).isEqualTo(code);
  }
}
