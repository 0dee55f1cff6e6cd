package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  void csvFileHasNoFormulasAndKeepsPlainNumbers() {
    List<String> values = List.of("=1+1", "@SUM(1)", "-1+1", "'=1", "-5", "+1.5e3", "'tis");
    for (int i = 0; i < values.size(); i++) {
      kv.succeed("put", "--keyspace", "cells", store(), "--", i, values.get(i));
    }
    Path file = directory.resolve("out.csv");
    kv.succeed("dump", file, "--keyspace", "cells", store());

    assertThat(file)
        .content()
        .isEqualTo("key,value\n0,'=1+1\n1,'@SUM(1)\n2,'-1+1\n3,''=1\n4,-5\n5,+1.5e3\n6,'tis\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tsv", "csv"})
  void entryThatExpiresStopsTheDumpUnlessTheUserHasChosenTheFormat(String format) {
    kv.succeed("put", "token", "ann", "--ttl", "1h", store());
    Path file = directory.resolve("out." + format);
    Answer refused = kv.run("dump", file, store());
    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains("key token", "expires", "--format json");
    assertThat(file).doesNotExist();

    kv.succeed("dump", file, "--format", format, store());
    assertThat(file).content().contains("token");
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
  void dumpOfADroppedKeyspaceFailsAndKeepsTheFile() {
    Path file = directory.resolve("out.jsonl");
    kv.succeed("dump", file, store());
    kv.succeed("del", "user:1", store());
    assertThat(kv.succeed("dump", store()).out()).isEmpty();
    kv.succeed("keyspace", "drop", "default", store());

    Answer answer = kv.run("dump", file, store());
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err()).contains("keyspace default does not exist");
    assertThat(file).content().contains("Alice");
  }
}
