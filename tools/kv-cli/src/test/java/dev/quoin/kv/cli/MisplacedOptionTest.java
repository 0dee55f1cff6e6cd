package dev.quoin.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MisplacedOptionTest {
  private final CommandLineFixture kv = new CommandLineFixture();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--data dir get k",
        "--data=dir get k",
        "--data dir keyspace list",
        "keyspace --data dir list"
      })
  void optionBeforeItsCommandIsToldWhereItBelongs(String line) {
    CommandLineFixture.Answer answer = kv.run((Object[]) line.split(" ", -1));

    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err())
        .contains("write the option --data after the command")
        .doesNotContain("'--'");
  }

  @Test
  void optionThatNoCommandHasIsUnknown() {
    assertThat(kv.run("--colour", "get", "k").err())
        .contains("unknown option: --colour")
        .doesNotContain("'--'");
  }
}
