package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.resp.codec.RespArguments;
import org.junit.jupiter.api.Test;

final class CommandTableTest {
  @Test
  void redisCommandTableFindsEveryCommandByName() {
    for (RespCommand command : RespCommands.all()) {
      assertThat(RespCommands.named(RespArguments.pack(command.name()))).isSameAs(command);
      assertThat(RespCommands.named(command.name())).isSameAs(command);
    }
    assertThat(RespCommands.named(RespArguments.pack("FOO"))).isNull();
    assertThat(RespCommands.named(0)).isNull();
  }
}
