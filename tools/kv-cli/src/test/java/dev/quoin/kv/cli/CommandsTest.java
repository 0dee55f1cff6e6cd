package dev.quoin.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.core.EmbeddedKv;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandsTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  @ParameterizedTest
  @ValueSource(strings = {"rocks", "lmdb", "mmap"})
  void cliStoresReadsAndDeletesEntriesOnEveryStorageEngine(String engine) {
    Path data = directory.resolve("store");
    assertThat(run(data, engine, "put", "user:1", "Alice").out()).isEqualTo("OK\n");
    assertThat(run(data, engine, "put", "user:2", "Bob").code()).isZero();
    assertThat(run(data, engine, "get", "user:1").out()).isEqualTo("Alice");
    assertThat(run(data, engine, "put", "--if-absent", "user:1", "Eve").code()).isEqualTo(1);
    assertThat(run(data, engine, "count").out()).isEqualTo("2\n");
    assertThat(run(data, engine, "scan", "--reverse").out())
        .isEqualTo("user:2\tBob\nuser:1\tAlice\n");
    assertThat(run(data, engine, "scan", "--from", "user:2", "-w", "json").out())
        .startsWith("{\"key\":\"user:2\",\"value\":\"Bob\",\"version\":\"")
        .endsWith("}\n");
    assertThat(run(data, engine, "scan", "-w", "table").out())
        .contains("KEY", "user:1", "Alice", "2 entries");
    assertThat(run(data, engine, "del", "user:1").code()).isZero();
    assertThat(run(data, engine, "del", "user:1").code()).isEqualTo(1);
    Answer missing = run(data, engine, "get", "user:1");
    assertThat(missing.code()).isEqualTo(1);
    assertThat(missing.err()).isEqualTo("kv: key user:1 not found\n");
    assertThat(kv.run("get", "user:1", "--keyspace", "usres", "--data", data).err())
        .isEqualTo("kv: key user:1 not found in keyspace usres\n");
    assertThat(run(data, engine, "verify", "-w", "json").out())
        .contains("\"entries\":1", "\"damaged\":0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rocks", "lmdb", "mmap"})
  @Tag("integration")
  void loadThenDumpReproducesTheSortedFileByteForByte(String engine) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      lines.add("package-%05d\tdescription %d of \\ \"things\"\t☃".formatted(i, i * 7));
    }
    Path sorted = directory.resolve("sorted.tsv");
    Files.write(sorted, lines);
    Collections.shuffle(lines, new Random(5));
    Path shuffled = directory.resolve("shuffled.tsv");
    Files.write(shuffled, lines);
    Path data = directory.resolve("store");

    Answer load = run(data, engine, "load", shuffled);
    assertThat(load.code()).isZero();
    assertThat(load.err()).endsWith("acknowledged 20000\n");
    assertThat(run(data, engine, "load", shuffled).err()).endsWith("acknowledged 20000\n");
    assertThat(run(data, engine, "count").out()).isEqualTo("20000\n");

    Path copy = directory.resolve("copy.tsv");
    assertThat(run(data, engine, "dump", copy).err()).endsWith("dumped 20000\n");
    assertThat(copy).hasSameBinaryContentAs(sorted);
    assertThat(run(data, engine, "dump").bytes())
        .isEqualTo(Bytes.copyOf(Files.readAllBytes(sorted)));

    Path json = directory.resolve("copy.jsonl");
    run(data, engine, "dump", json);
    Path second = directory.resolve("second");
    assertThat(run(second, engine, "load", json).code()).isZero();
    assertThat(run(second, engine, "dump").bytes())
        .isEqualTo(Bytes.copyOf(Files.readAllBytes(sorted)));
  }

  @Test
  void loadReadsRecordsFromStandardInput() {
    Path data = directory.resolve("store");
    kv.withInput("b\t2\na\t1\n");
    assertThat(run(data, "mmap", "load", "-").code()).isZero();
    assertThat(run(data, "mmap", "scan").out()).isEqualTo("a\t1\nb\t2\n");
  }

  @Test
  void putStoresStandardInputAsItIsAndGetReturnsItExactly() {
    Path data = directory.resolve("store");
    Bytes binary = Bytes.copyOf(new byte[] {-1, 0, '\r', '\n'});
    for (Bytes value :
        List.of(Bytes.utf8("a\tvalue"), Bytes.utf8("two\nlines\n"), Bytes.utf8("\n"), binary)) {
      kv.withInput(new ByteArrayInputStream(value.toByteArray()));
      assertThat(run(data, "mmap", "put", "k").code()).isZero();
      try (Kv store = EmbeddedKv.open(data)) {
        assertThat(store.keyspace("default").get(Bytes.utf8("k")).orElseThrow().value())
            .isEqualTo(value);
      }
      assertThat(run(data, "mmap", "get", "k").bytes()).isEqualTo(value);
    }
  }

  @Test
  void putWithEmptyStandardInputKeepsTheValue() {
    Path data = directory.resolve("store");
    run(data, "mmap", "put", "k", "kept");
    kv.withInput("");
    Answer nothing = run(data, "mmap", "put", "k");
    assertThat(nothing.code()).isEqualTo(2);
    assertThat(nothing.err()).contains("standard input is empty", "put KEY ''");
    assertThat(run(data, "mmap", "get", "k").out()).isEqualTo("kept");

    assertThat(run(data, "mmap", "put", "new").code()).isZero();
    Answer empty = run(data, "mmap", "get", "new");
    assertThat(empty.code()).isZero();
    assertThat(empty.out()).isEmpty();
  }

  @Test
  void loadCommandStopsAtAMalformedLineAndReportsHowManyRecordsWereStored() throws IOException {
    Path file = Files.writeString(directory.resolve("bad.tsv"), "a\t1\nbroken\n");
    Answer load = run(directory.resolve("store"), "mmap", "load", file);
    assertThat(load.code()).isEqualTo(2);
    assertThat(load.err()).contains("line 2: no tab between key and value");
    assertThat(load.err()).contains("acknowledged 0");
  }

  @Test
  void sameKeyHasIndependentValuesInDifferentKeyspaces() {
    Path data = directory.resolve("store");
    run(data, "mmap", "put", "k", "one", "--keyspace", "first");
    run(data, "mmap", "put", "k", "two", "--keyspace", "second");
    assertThat(run(data, "mmap", "get", "k", "--keyspace", "first").out()).isEqualTo("one");
    assertThat(run(data, "mmap", "get", "k").code()).isEqualTo(1);
    assertThat(run(data, "mmap", "get", "k", "--keyspace", ".no").code()).isEqualTo(2);
  }

  @Test
  void openingAStoreWithTheWrongEngineNamesTheRightOne() {
    Path data = directory.resolve("store");
    run(data, "rocks", "put", "k", "v");
    Answer wrong = run(data, "lmdb", "get", "k");
    assertThat(wrong.code()).isEqualTo(2);
    assertThat(wrong.err()).contains("engine rocks").contains("--engine");
    assertThat(kv.run("get", "k", "--data", data).out()).isEqualTo("v");
  }

  @Test
  void usageErrorsPrintOneMessageAndExitWithCode2() throws IOException {
    Path data = directory.resolve("none");
    Path file = Files.createFile(directory.resolve("file"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), directory.resolve("gone"));
    for (Object[] words :
        List.of(
            new Object[] {"get", "k", "--data", data},
            new Object[] {"get", "k", "--engine", "rocks"},
            new Object[] {"get", "k", "--data", data, "--endpoints", "localhost:7400"},
            new Object[] {"get", "k", "--endpoints", "localhost"},
            new Object[] {"verify"},
            new Object[] {"status", "--data", data},
            new Object[] {"dev", "--nodes", "0"},
            new Object[] {"nonsense"},
            new Object[] {},
            new Object[] {"put", "k", "v", "--data", data, "--engine", "paper"},
            new Object[] {"put", "k", "v", "--data", data, "--set", "no-such-setting=1"},
            new Object[] {"scan", "--limit", "-1", "--data", data},
            new Object[] {"load", directory, "--data", data},
            new Object[] {"get", "k", "--data", file},
            new Object[] {"get", "k", "--data", link},
            new Object[] {"put", "k", "v", "--data", data, "--timeout", "0"})) {
      Answer answer = kv.run(words);
      assertThat(answer.code()).as(answer.err()).isEqualTo(2);
      assertThat(answer.err().lines().filter(line -> line.startsWith("kv: "))).hasSize(1);
    }
    assertThat(kv.run("get", "k", "--endpoint", "localhost:1").err())
        .contains("did you mean", "--endpoints");
    assertThat(kv.run("get", "k", "--port", "1").err()).contains("did you mean --endpoints?");
    assertThat(kv.run("help", "put").out())
        .containsSubsequence("--ttl=", "--keyspace=")
        .doesNotContainPattern("(?s)\\n +--keyspace=.*\\n +--ttl=");
    assertThat(kv.run("put", "k", "-x", "--data", data).err()).contains("write '--' before");
    Answer missing = kv.run("load", directory.resolve("missing.tsv"), "--data", data);
    assertThat(missing.code()).isEqualTo(3);
    assertThat(missing.err()).contains("missing.tsv does not exist");
    assertThat(run(file.resolve("store"), "mmap", "put", "k", "v").err())
        .contains(file + " is a file (expected: a directory); check the path");
    run(data, "mmap", "put", "k", "v");
    assertThat(run(data, "mmap", "dump", directory.resolve("nowhere/x")).err())
        .contains(directory.resolve("nowhere") + " does not exist");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rocks", "lmdb", "mmap"})
  void cliErrorForADanglingSymlinkNamesTheLinkTarget(String engine) throws IOException {
    Path link = directory.resolve("link");
    Files.createSymbolicLink(link, directory.resolve("not-mounted"));
    for (Path data : List.of(link, link.resolve("store"))) {
      Answer put = run(data, engine, "put", "k", "v");
      assertThat(put.code()).isEqualTo(3);
      assertThat(put.err())
          .contains(link + ": symbolic link to " + directory.resolve("not-mounted"));
    }
    assertThat(run(directory.resolve("store"), engine, "load", link).err())
        .contains(link + " is a link to " + directory.resolve("not-mounted"));
  }

  @Test
  void putStoresTheValueArgumentWithoutExpansionOrUnquoting() throws IOException {
    Path data = directory.resolve("store");
    Path file = Files.writeString(directory.resolve("words"), "other words");
    for (String value : List.of("@" + file, "@@x", "'quoted'", "\"quoted\"", " a ", "${x}", "")) {
      assertThat(run(data, "mmap", "put", "k", value).code()).isZero();
      assertThat(run(data, "mmap", "get", "k").out()).isEqualTo(value);
    }
    assertThat(run(data, "mmap", "put", "--", "-k", "-1").code()).isEqualTo(2);
    assertThat(kv.run("put", "--data", data, "--", "-k", "-1").code()).isZero();
    assertThat(kv.run("get", "--data", data, "--", "-k").out()).isEqualTo("-1");
  }

  @Test
  void dumpAndLoadPreserveATrailingCarriageReturn() throws IOException {
    Path data = directory.resolve("store");
    run(data, "mmap", "put", "a", "1\r");
    run(data, "mmap", "put", "b", "2");
    Path file = directory.resolve("dump.tsv");
    assertThat(run(data, "mmap", "dump", file).code()).isZero();
    Path copy = directory.resolve("copy");
    assertThat(run(copy, "mmap", "load", file).code()).isZero();
    assertThat(run(copy, "mmap", "scan").out()).isEqualTo("a\t1\r\nb\t2\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rocks", "lmdb", "mmap"})
  void dumpAndLoadPreserveExpiryTimes(String engine) throws IOException {
    Path data = directory.resolve("store");
    run(data, engine, "put", "session", "Alice", "--ttl", "1h");
    run(data, engine, "put", "user", "Bob");
    String expiry = run(data, engine, "ttl", "session", "-w", "json").out();
    Path file = directory.resolve("dump.json");
    assertThat(run(data, engine, "dump", file).err()).isEqualTo("dumped 2\n");
    assertThat(Files.readString(file))
        .startsWith("{\"key\":\"session\",\"value\":\"Alice\",\"expires\":\"")
        .endsWith("\"}\n{\"key\":\"user\",\"value\":\"Bob\"}\n");
    Path copy = directory.resolve("copy");
    assertThat(run(copy, engine, "load", file).err()).isEqualTo("acknowledged 2\n");
    assertThat(expiresField(run(copy, engine, "ttl", "session", "-w", "json").out()))
        .isEqualTo(expiresField(expiry));
    assertThat(run(copy, engine, "ttl", "user").out()).isEqualTo("never\n");

    Path past = directory.resolve("past.json");
    Files.writeString(past, Files.readString(file).replaceAll("s\":\"2\\d{3}", "s\":\"1999"));
    assertThat(run(copy, engine, "load", past).code()).isZero();
    assertThat(run(copy, engine, "scan").out()).isEqualTo("user\tBob\n");
  }

  private static String expiresField(String json) {
    return json.replaceFirst(".*\"expires\":(\"[^\"]*\").*", "$1");
  }

  @Test
  void keyspaceDropDeletesOnlyThatKeyspaceAndItsEntries() {
    Path data = directory.resolve("store");
    run(data, "mmap", "put", "k", "v", "--keyspace", "first");
    run(data, "mmap", "put", "k", "v", "--keyspace", "second");
    assertThat(run(data, "mmap", "keyspace", "list").out()).contains("first\n", "second\n");
    assertThat(run(data, "mmap", "keyspace", "drop", "first").out()).isEqualTo("OK\n");
    assertThat(run(data, "mmap", "keyspace", "list").out()).doesNotContain("first");
    assertThat(run(data, "mmap", "count", "--keyspace", "first").out()).isEqualTo("0\n");
    assertThat(run(data, "mmap", "count", "--keyspace", "second").out()).isEqualTo("1\n");
    assertThat(run(data, "mmap", "keyspace", "drop", "first").code()).isEqualTo(2);
    assertThat(kv.run("keyspace", "drop", "k", "--data", directory.resolve("none")).code())
        .isEqualTo(2);
  }

  @Test
  void verifyExitsWithCode5OnACorruptValue() throws IOException {
    Path data = directory.resolve("store");
    Path file = Files.writeString(directory.resolve("some.tsv"), "k\t" + "v".repeat(5000) + "\n");
    run(data, "mmap", "load", file);
    try (var files = Files.walk(data)) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        byte[] content = Files.readAllBytes(each);
        String text = new String(content, StandardCharsets.ISO_8859_1);
        int at = text.indexOf("vvvvvvvv");
        if (at >= 0) {
          content[at + 1000] ^= 1;
          Files.write(each, content);
        }
      }
    }
    assertThat(run(data, "mmap", "verify").code()).isEqualTo(5);
  }

  private Answer run(Path data, String engine, Object... words) {
    return kv.run(words, "--data", data, "--engine", engine);
  }
}
