package dev.quoin.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.command.UsageException;
import org.junit.jupiter.api.Test;

class ProcessArgumentsTest {
  @Test
  void argumentThatTheJvmCouldNotDecodeIsRefused() {
    assertThat(ProcessArguments.checked(new String[] {"put", "ü"})).containsExactly("put", "ü");
    assertThatThrownBy(() -> ProcessArguments.checked(new String[] {"put", "a\uFFFD"}))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("argument 2", "--readable");
  }
}
