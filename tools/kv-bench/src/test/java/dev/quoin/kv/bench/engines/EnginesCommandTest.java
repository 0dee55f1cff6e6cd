package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.bench.CommandRunner;
import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the engines benchmark with real child processes. */
class EnginesCommandTest {
  @TempDir Path directory;

  private final CommandRunner bench = new CommandRunner(EnginesCommand::new);

  private int run(String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("--quick", "--repeats=1", "--heap=64m", "--cap-seconds=0.05"));
    arguments.add("--data=" + directory.resolve("data"));
    arguments.addAll(List.of(more));
    return bench.execute(arguments.toArray(String[]::new));
  }

  private String dump(String content) throws IOException {
    return "--dump=" + Files.writeString(directory.resolve("a&b.tsv"), content);
  }

  @Test
  @Tag("campaign")
  void defaultRunComparesTheEnginesOnOneScreen() {
    assertThat(run("--keys=200")).as(bench.output()).isZero();
    assertThat(bench.out().lines())
        .hasSizeLessThanOrEqualTo(60)
        .allMatch(line -> line.length() <= 120);
    assertThat(bench.out())
        .containsPattern("workload +unit +mmap +rocks +lmdb +lmdb-fast\\*\\R")
        .containsPattern("put, SYNC, 1 thread +ops/s( +\\d\\S*){3} +—\\R")
        .containsPattern("aged: disk +MiB( +\\d\\S*){4}\\R")
        .containsPattern("aged: heap +MiB( +\\d\\S*){4}\\R")
        .containsPattern("aged: crash recovery +ms( +\\d\\S*){4}\\R")
        .contains("so it has no ranges and no winners")
        .doesNotContain("round 1:");
    assertThat(directory.resolve("data")).isEmptyDirectory();
  }

  @Test
  @Tag("campaign")
  void runWithAPeerAndSettingsMarksThemAndWritesAllReports() {
    Path json = directory.resolve("report/out.json");
    Path chart = directory.resolve("report/out.svg");
    Path html = directory.resolve("report/out.html");
    int code =
        run(
            "--keys=200",
            "--contenders=lmdb,lmdb-raw",
            "--direct",
            "--set=lmdb.crash-safety=process-end",
            "--workloads=put,durable",
            "-w=table",
            "--json=" + json,
            "--chart=" + chart,
            "--html=" + html);

    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.out())
        .containsPattern("put +BUFFERED +lmdb-raw\\*")
        .containsPattern("map-read +BUFFERED +floor")
        .contains(
            "* lmdb: storage SPI, without Kv; crash-safety=process-end",
            "Not measured (durable-1, durable-64): lmdb");
    assertThat(bench.err()).contains("round 1: lmdb-raw, 1024 B, BUFFERED");
    assertThat(json).content().contains("\"opsPerSecond\"", "\"caveat\"");
    assertThat(chart).content().contains("<svg");
    assertThat(html).content().contains("<svg", "<table");
  }

  @Test
  @Tag("campaign")
  void usersEngineInMemoryIsMeasuredOnADumpExceptWhereItNeedsPersistence() throws Exception {
    String entries =
        IntStream.range(0, 300)
            .mapToObj(i -> "k" + i + "\t" + "v".repeat(i) + "\n")
            .collect(Collectors.joining());
    int code =
        run(
            dump(entries),
            "--contenders=mmap",
            "--engine=" + Forgetful.class.getName(),
            "--reads=95");

    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.out())
        .contains("300 entries of a&b.tsv", "* forgetful: keeps its data only in memory")
        .containsPattern("95% get, 5% put, 8 threads +ops/s +\\d\\S* +\\d")
        .containsPattern("put, SYNC, 1 thread +ops/s +\\d\\S* +—")
        .containsPattern("aged: crash recovery +ms +\\d\\S* +—");
  }

  @Test
  @Tag("integration")
  void engineInMemoryIsNotMeasuredWithSyncAndKeepsItsOtherCaveat() {
    int code =
        run(
            "--keys=200",
            "--contenders=mmap",
            "--engine=" + Forgetful.class.getName(),
            "--workloads=put,seqput,batch",
            "--durability=sync",
            "--direct");

    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.out())
        .containsPattern("put, random order +ops/s +\\d\\S*\\R")
        .containsPattern("put, key order +ops/s +\\d\\S*\\R")
        .containsPattern("put, batches of 10 +ops/s +\\d\\S*\\R")
        .contains(
            "* forgetful: keeps its data only in memory; storage SPI, without Kv",
            "forgetful: the store loses its data",
            "The data is small");
    assertThat(bench.err()).containsOnlyOnce("round 1: mmap, ").doesNotContain("put, shuffled");
  }

  @Test
  void directLmdbWithAnotherSettingStillSkipsFlushesBelowSync() throws Exception {
    ContenderKind lmdb =
        new Contenders(List.of(), Map.of("lmdb.read-ahead", "true"), List.of(), true)
            .all()
            .get("lmdb");

    assertThat(lmdb.caveat()).contains("read-ahead=true", "crash-safety=process-end unless SYNC");
    for (Durability durability : Durability.values()) {
      Path files = Files.createDirectory(directory.resolve(durability.name()));
      try (Contender store =
          lmdb.opener().open(new ContenderKind.Setup(files, durability, 1, 16, 24, 24, true))) {
        assertThat(store.sync()).isEqualTo(durability == Durability.SYNC);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"symbolic", "hard", "absent/../symbolic"})
  void reportThatLinksToTheDumpIsRejected(String name) throws Exception {
    Path dump = Files.writeString(directory.resolve("dump.tsv"), "a\t1\n");
    Files.createSymbolicLink(directory.resolve("symbolic"), dump);
    Files.createLink(directory.resolve("hard"), dump);

    assertThat(run("--dump=" + dump, "--json=" + directory.resolve(name))).isEqualTo(2);
    assertThat(bench.err()).contains("would overwrite the dump");
    assertThat(dump).hasContent("a\t1\n");
  }

  @Test
  void reportThatCannotBeWrittenNamesTheFileAndTheReason() throws Exception {
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("absent/out.json"));

    assertThatIOException()
        .isThrownBy(() -> OutputOptions.write(link, "{}"))
        .withMessageStartingWith("cannot write " + link + ": ")
        .withMessageContaining("NoSuchFile");
  }

  @Test
  @Tag("integration")
  void engineThatReturnsOneWrongValueDuringWarmUpFailsTheRun() {
    int code =
        run(
            "--keys=200",
            "--contenders=lying",
            "--engine=" + Lying.class.getName(),
            "--workloads=get",
            "--direct");

    assertThat(code).as(bench.output()).isEqualTo(3);
    assertThat(bench.err())
        .containsPattern("error: lying: .*wrong value for key \\S*0000.*during: put");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a>1/b/|line 2: no tab",
        "/|the file has no entries",
        "a>1/LONG>2/|line 2: key size: 481"
      })
  void damagedDumpFailsBeforeAnythingIsMeasured(String content, String message) throws Exception {
    String text = content.replace('>', '\t').replace('/', '\n').replace("LONG", "k".repeat(481));

    assertThat(run(dump(text))).isEqualTo(2);
    assertThat(bench.err()).contains("a&b.tsv: " + message).doesNotContain("round 1");
    assertThat(directory.resolve("data")).isEmptyDirectory();
  }

  @Test
  @Tag("integration")
  void jvmOptionsReachTheChildProcesses() {
    assertThat(run("--contenders=mmap", "--jvm-option=-XX:+NoSuchFlag")).isEqualTo(3);
    assertThat(bench.err()).contains("the process exited with code 1");
  }

  @Test
  @Tag("integration")
  void enginesBenchmarkReportsAChildProcessThatRunsOutOfMemory() {
    int code =
        bench.execute(
            "--quick",
            "--keys=100000",
            "--heap=8m",
            "--contenders=mvstore",
            "--workloads=put",
            "--data=" + directory);
    assertThat(bench.output()).contains("OutOfMemory");
    assertThat(code).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--contenders=nobody|--contenders: nobody (expected:",
        "--workloads=nothing|--workloads: nothing",
        "--workloads=cold|try --keys 1000000",
        "--durability=maybe|--durability: maybe",
        "--value-bytes=1|--value-bytes: 1",
        "--reads=101|--reads: 101",
        "--value-bytes=200-100|the smaller size first",
        "--value-bytes=100,50-150|a mean that no other size has",
        "--value-bytes=100-|expected: a number",
        "--mix=get=90|shares that add up to 100",
        "--mix=get=50,GET=50|names get twice",
        "--mix=read=100|read (expected: get, put, insert, scan, rmw)",
        "--mix=get=0.9,put=0.1|in whole numbers",
        "--mix=get=100 --reads=5|omit --reads",
        "--mix=get=100 --workloads=a|--workloads has only a",
        "--rate=100 --workloads=put|apply to mixed and a to f",
        "--distribution=normal|expected: uniform, zipfian, latest",
        "--threads=4,0|--threads: 0",
        "--duration=0|--duration: 0",
        "--rate=0|--rate: 0",
        "--rate=NaN|--rate: NaN",
        "--contenders=nobody:copy|--contenders: nobody:copy",
        "--set=lmdb:copy.colour=red|colour",
        "--jvm-option=fast|--jvm-option: fast",
        "--dump=absent.tsv|--dump: absent.tsv",
        "--html=.|cannot write .: ",
        "--engine=no.Such|add its jar to KV_CLASSPATH",
        "--engine=java.lang.String|expected: a StorageEngineFactory",
        "--set=crash-safety=process-end|expected: ENGINE.NAME=VALUE",
        "--set=lmdb.colour=red|colour"
      })
  void enginesBenchmarkRejectsAnInvalidOption(String option, String message) {
    assertThat(bench.execute(option.split(" "))).isEqualTo(2);
    assertThat(bench.err()).contains(message);
  }

  @Test
  void benchmarkSettingsOptionListsTheConfigurationOfThirdPartyEngines() {
    assertThat(bench.execute("--settings")).isZero();
    assertThat(bench.out()).contains("mvstore", "xodus", "mapdb", "chronicle", "SYNC      —");
  }

  /** An engine that starts empty every time. */
  public static final class Forgetful implements StorageEngineFactory {
    @Override
    public String name() {
      return "forgetful";
    }

    @Override
    public StorageEngine open(
        Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
      return new MmapEngineFactory()
          .open(directory.resolve("at-" + System.nanoTime()), platform, listener, settings);
    }
  }

  /** An engine that flips one bit in the middle of the hundredth value that it returns. */
  public static final class Lying implements StorageEngineFactory {
    private final AtomicInteger reads = new AtomicInteger();

    @Override
    public String name() {
      return "lying";
    }

    @Override
    public StorageEngine open(
        Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
      StorageEngine engine = new MmapEngineFactory().open(directory, platform, listener, settings);
      return (StorageEngine)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {StorageEngine.class},
              (proxy, method, arguments) -> {
                Object result = method.invoke(engine, arguments);
                if (result instanceof Bytes value && reads.incrementAndGet() == 100) {
                  byte[] wrong = value.toByteArray();
                  wrong[wrong.length / 2] ^= 1;
                  return Bytes.copyOf(wrong);
                }
                return result;
              });
    }
  }
}
