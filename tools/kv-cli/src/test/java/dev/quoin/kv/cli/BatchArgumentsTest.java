package dev.quoin.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.command.UsageException;
import org.junit.jupiter.api.Test;

class BatchArgumentsTest {
  @Test
  void quotesGroupWordsAndWildcardsStay() {
    assertThat(BatchArguments.split(" put\t\"a b\"c  \"\" * "))
        .containsExactly("put", "a bc", "", "*");
    assertThat(BatchArguments.split("")).isEmpty();
  }

  @Test
  void backslashesEscapeOnlyBeforeAQuote() {
    assertThat(BatchArguments.split("\\\\host\\share \"C:\\a b\\\\\" a\\\\\\\"b \"x\"\"y\""))
        .containsExactly("\\\\host\\share", "C:\\a b\\", "a\\\"b", "x\"y");
  }

  @Test
  void aCompleteLineLosesOnlyItsSentinel() {
    assertThat(BatchArguments.parse("put k \"a&b\" --end-of-kv-cmd"))
        .containsExactly("put", "k", "a&b");
    assertThat(BatchArguments.parse("get \"open --end-of-kv-cmd")).containsExactly("get", "open");
    assertThat(BatchArguments.parse(" --end-of-kv-cmd")).isEmpty();
  }

  @Test
  void aLineWithoutItsSentinelIsRejected() {
    assertThatThrownBy(() -> BatchArguments.parse("put amp a"))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("double quotes");
    assertThatThrownBy(() -> BatchArguments.parse("")).isInstanceOf(UsageException.class);
  }
}
