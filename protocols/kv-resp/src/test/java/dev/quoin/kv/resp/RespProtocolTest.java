package dev.quoin.kv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.command.RespCommands;
import dev.quoin.kv.spi.runtime.Platform;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RespProtocolTest {
  private final RespProtocol protocol =
      new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);

  @ParameterizedTest
  @CsvSource({
    "*, YES",
    "*1, YES",
    "P, MORE",
    "pin, MORE",
    "PING, MORE",
    "PINGS, NO",
    "COMMAND, MORE",
    "COMMANDS, NO",
    "GET a, YES",
    "get a, YES",
    "HELO mail, NO",
    "'{', NO",
    "$, NO",
    "1, NO"
  })
  void respIsDetectedFromTheFirstBytesWithoutConsumingThem(String first, Match match) {
    ByteBuf bytes = Unpooled.copiedBuffer(first, StandardCharsets.US_ASCII);
    assertThat(protocol.recognise(bytes)).isEqualTo(match);
    assertThat(bytes.readerIndex()).isZero();
  }

  @Test
  void inlineCommandEndingInALineBreakIsDetectedAsResp() {
    for (String line : new String[] {"PING\r\n", "ping\n"}) {
      ByteBuf bytes = Unpooled.copiedBuffer(line, StandardCharsets.US_ASCII);
      assertThat(protocol.recognise(bytes)).isEqualTo(Match.YES);
    }
  }

  @Test
  void overloadRejectionIsEncodedAsABusyError() {
    ByteBuf refusal =
        protocol.refusal(
            UnpooledByteBufAllocator.DEFAULT,
            KvException.notApplied(ErrorCode.OVERLOADED, "too many connections"));
    assertThat(refusal.toString(StandardCharsets.UTF_8))
        .isEqualTo("-BUSY too many connections\r\n");
    refusal.release();
  }

  @Test
  void everySupportedRedisCommandIsListedInTheReferenceDocumentation() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/resp.md"));
    for (String name : RespCommands.names()) {
      assertThat(page)
          .as(name.toLowerCase(Locale.ROOT))
          .containsPattern("(?m)^\\| (`[^`]*`, )*`" + name + "[ `]");
    }
  }
}
