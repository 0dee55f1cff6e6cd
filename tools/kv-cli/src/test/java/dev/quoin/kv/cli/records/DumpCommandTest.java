package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DumpCommandTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  private Object[] store() {
    return new Object[] {"--data", directory.resolve("store")};
  }

  @BeforeEach
  void fill() {
    kv.succeed("put", "user:1", "Smith, Alice", store());
  }

  @Test
  void dumpToACsvFileWritesTabsAndWarns() {
    Path file = directory.resolve("out.csv");

    assertThat(kv.succeed("dump", file, store()).err())
        .contains("warning", "tab-separated", "--format csv");

    assertThat(file).content().isEqualTo("user:1\tSmith, Alice\n");
    assertThat(kv.succeed("dump", file, "--format", "tsv", store()).err())
        .doesNotContain("warning");
  }

  @Test
  void formatCsvWritesAHeaderAndQuotedFields() {
    kv.succeed("put", "user:2", "5\" disk", store());
    kv.succeed("put", "user:3", "Bob", store());

    assertThat(kv.succeed("dump", "--format", "csv", store()).out())
        .isEqualTo("key,value\nuser:1,\"Smith, Alice\"\nuser:2,\"5\"\" disk\"\nuser:3,Bob\n");
  }

  @Test
  void csvDumpLoadsBackUnchanged() {
    List<String> fields =
        List.of(
            " ",
            "\t",
            "\n",
            "\r",
            "\"",
            "\"\"",
            "a\r\n\nb\"\n",
            " a ",
            "a;b",
            ",",
            "sep=|",
            "key",
            "value",
            "é");
    for (String field : fields) {
      kv.succeed("put", field, field, store());
      kv.succeed("put", field + field, "", store());
    }
    Path file = directory.resolve("out.csv");
    Path copy = directory.resolve("copy");

    assertThat(kv.succeed("dump", file, "--format", "csv", store()).err())
        .doesNotContain("warning");
    kv.succeed("load", file, "--data", copy);

    assertThat(kv.succeed("dump", "--format", "json", "--data", copy).out())
        .isEqualTo(kv.succeed("dump", "--format", "json", store()).out());
  }

  @Test
  void dumpOfAKeyspaceThatDoesNotExistWarns() {
    assertThat(kv.succeed("dump", "--keyspace", "usres", store()).err())
        .contains("warning: keyspace usres does not exist");
    assertThat(kv.succeed("dump", "--keyspace", "usres", "--snapshot", store()).err())
        .contains("warning: keyspace usres does not exist");
    assertThat(kv.succeed("dump", "--prefix", "none", store()).err()).doesNotContain("warning");
  }
}
