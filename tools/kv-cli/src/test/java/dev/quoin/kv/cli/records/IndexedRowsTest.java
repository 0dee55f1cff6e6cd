package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  private String copy(String prefix) {
    Path file = directory.resolve("dump.jsonl");
    run("dump", file, "--readable", "--prefix", prefix);
    return run("load", file);
  }

  @Test
  void rowsWithoutTheirEntriesCauseOneWarning() {
    assertThat(copy("{shop}(\"orders\")"))
        .containsOnlyOnce("warning")
        .contains("table orders of shop", "raise the version");
  }

  @Test
  void wholeDumpCausesNone() {
    assertThat(copy("{shop}")).doesNotContain("warning");
  }

  @Test
  void tableWithoutIndexesCausesNone() {
    assertThat(copy("{shop}(\"notes\")")).doesNotContain("warning");
  }
}
