package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.core.EmbeddedKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads the keys of tables, in the layout that the format test of kv-records pins. */
class IndexedRowsTest {
  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private String run(Object... arguments) {
    return kv.succeed(arguments, "--data", directory.resolve("store")).err();
  }

  @BeforeEach
  void createTables() {
    run("put", "--readable", "{shop}(\"orders\", 1)", "ann");
    run("put", "--readable", "{shop}(\"orders\", 2)", "bob");
    run("put", "--readable", "{shop}(\"orders#indexes\")", "1\ncustomer 1 plain READY");
    run("put", "--readable", "{shop}(\"orders/customer\", 1, \"ann\", 1)", "1");
    run("put", "--readable", "{shop}(\"notes\", 1)", "text");
    run("put", "--readable", "{shop}(\"notes#indexes\")", "1\nauthor 1 plain DROPPED");
  }

  /** Dumps a prefix, deletes a row of each table, and loads the dump. */
  private Answer copy(String prefix, boolean isPiped) throws IOException {
    Path file = directory.resolve("dump.jsonl");
    run("dump", file, "--readable", "--prefix", prefix);
    run("del", "--readable", "{shop}(\"orders\", 1)");
    run("del", "--readable", "{shop}(\"notes\", 1)");
    kv.withInput(Files.readString(file));
    return kv.run(
        "load", isPiped ? "-" : file, "--format", "json", "--data", directory.resolve("store"));
  }

  private int entries() {
    return Integer.parseInt(
        kv.succeed("count", "--data", directory.resolve("store")).out().strip());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rowsWithoutTheirEntriesAreRefused(boolean isPiped) throws IOException {
    int before = entries();
    Answer answer = copy("{shop}(\"orders\")", isPiped);
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err()).contains("table orders of shop", "putAll");
    assertThat(entries()).isEqualTo(before - 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wholeDumpLoadsOverItself(boolean isPiped) throws IOException {
    // The list of indexes is then several chunks after the first row.
    try (Kv store = EmbeddedKv.open(directory.resolve("store"))) {
      Batch.Builder rows = Batch.builder();
      IntStream.range(0, 2_000)
          .forEach(i -> rows.put(Bytes.utf8("{shop}\2orders\0\2" + i + "\0"), Bytes.utf8("cy")));
      store.keyspace("default").batch(rows.build());
    }
    int before = entries();
    assertThat(copy("{shop}", isPiped).err()).endsWith("acknowledged " + before + "\n");
    assertThat(entries()).isEqualTo(before);
  }

  @Test
  void rowsOfATableWithoutIndexesLoad() throws IOException {
    assertThat(copy("{shop}(\"notes\")", false).err()).isEqualTo("acknowledged 1\n");
  }
}
