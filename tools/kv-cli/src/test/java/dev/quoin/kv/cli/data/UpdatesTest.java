package dev.quoin.kv.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kv ttl}, {@code kv incr} and {@code kv append}. */
class UpdatesTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  @Test
  void ttlCommandReadsChangesAndRemovesAnExpiry() {
    run("put", "k", "v", "--ttl", "5m");
    assertThat(Integer.parseInt(run("ttl", "k").out().strip())).isBetween(200, 300);
    assertThat(run("ttl", "k", "-w", "json").out()).contains("\"seconds\":", "\"expires\":\"20");
    assertThat(run("ttl", "k", "never").out()).isEqualTo("OK\n");
    assertThat(run("ttl", "k").out()).isEqualTo("never\n");
    assertThat(run("ttl", "k", "1ms").code()).isZero();
    while (run("get", "k").code() == 0) {
      Thread.onSpinWait();
    }
    assertThat(run("ttl", "k").code()).isEqualTo(1);
    assertThat(run("ttl", "k", "1d").err()).isEqualTo("kv: key k not found\n");
  }

  @Test
  void ttlOptionAcceptsOnlyPositiveDurationsWithKnownUnitsOrNever() {
    for (String time : List.of("0s", "5 months", "-1s", "soon", "5M", "P5M", "-PT5M")) {
      Answer answer = run("put", "k", "v", "--ttl=" + time);
      assertThat(answer.code()).as(time).isEqualTo(2);
      assertThat(answer.err()).contains(time + " (expected: a number followed by ms, s, m, h or d");
    }
    for (String time : List.of("5", "5ms", "5s", "5m", "5 m", "5h", "5d", "never")) {
      assertThat(run("put", "k", "v", "--ttl", time).code()).as(time).isZero();
    }
  }

  @Test
  void incrPrintsTheNewValueAndAppendPrintsTheNewLength() {
    assertThat(run("incr", "visits").out()).isEqualTo("1\n");
    assertThat(run("incr", "visits", "--by", "41", "-w", "json").out())
        .isEqualTo("{\"value\":42}\n");
    assertThat(run("incr", "visits", "--by=-2").out()).isEqualTo("40\n");
    assertThat(run("append", "log", "ab").out()).isEqualTo("2\n");
    assertThat(run("append", "log", "cd").out()).isEqualTo("4\n");
    assertThat(run("get", "log").out()).isEqualTo("abcd");
    assertThat(run("incr", "log").code()).isEqualTo(1);
  }

  private Answer run(Object... words) {
    return kv.run(words, "--data", directory.resolve("store"));
  }
}
