package dev.quoin.kv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import org.junit.jupiter.api.Test;

class SuggestionsTest {
  private final CommandLineFixture kv = new CommandLineFixture();

  @Test
  void misspelledCommandOrOptionGetsASuggestion() {
    assertThat(kv.run("gte", "k").err()).contains("unknown command: gte (did you mean get?)");
    assertThat(kv.run("ststus").err()).contains("(did you mean status?)");
    assertThat(kv.run("keyspace", "lst").err()).contains("(did you mean list?)");
    assertThat(kv.run("help", "verfy").err()).contains("(did you mean verify?)");
    assertThat(kv.run("get", "k", "--dta=x").err()).contains("(did you mean --data?)");
  }

  @Test
  void unknownCommandWithoutACloseMatchGetsNoSuggestion() {
    assertThat(kv.run("nonsense").err()).doesNotContain("did you mean");
  }
}
