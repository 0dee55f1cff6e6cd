package dev.quoin.kv.resp.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RespDecoderTest {
  private static final int LIMIT = 1 << 20;

  private static List<List<String>> decode(ByteBuf in, RespDecoder decoder)
      throws RespProtocolException {
    List<List<String>> commands = new ArrayList<>();
    while (decoder.decode(in)) {
      List<String> words = new ArrayList<>();
      for (int i = 0; i < decoder.arguments().count(); i++) {
        words.add(
            new String(decoder.arguments().bytes(i).toByteArray(), StandardCharsets.ISO_8859_1));
      }
      commands.add(words);
      decoder.skip(in);
    }
    return commands;
  }

  private static String command(String... words) {
    StringBuilder command = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      command.append("$" + word.length() + "\r\n" + word + "\r\n");
    }
    return command.toString();
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
  }

  private static List<List<String>> decode(String text) throws RespProtocolException {
    return decode(bytes(text), new RespDecoder(LIMIT));
  }

  @Test
  void decodesArrayAndInlineCommands() throws RespProtocolException {
    assertThat(
            decode(
                "*2\r\n$3\r\nGET\r\n$4\r\na\r\nb\r\n*0\r\nget  x\r\n\n*-1\r\n*1\r\n$0\r\n\r\nping\n"))
        .containsExactly(
            List.of("GET", "a\r\nb"),
            List.of(),
            List.of("get", "x"),
            List.of(),
            List.of(),
            List.of(""),
            List.of("ping"));
  }

  @Test
  void inputSplitAtAnyByteDecodesToTheSameCommands() throws RespProtocolException {
    String stream =
        command("SET", "k:\r\n1", "hello\0\n\r*2$3\r")
            + "INCR \"a b\" 'c'\r\n*1\r\n$4\r\nPING\r\n*0\r\nQUIT\r\n";
    List<List<String>> whole = decode(stream);
    assertThat(whole).hasSize(5);
    for (int first = 0; first <= stream.length(); first++) {
      for (int second = first; second <= stream.length(); second++) {
        RespDecoder decoder = new RespDecoder(LIMIT);
        ByteBuf in = Unpooled.buffer();
        List<List<String>> found = new ArrayList<>();
        for (String part :
            List.of(
                stream.substring(0, first),
                stream.substring(first, second),
                stream.substring(second))) {
          in.writeBytes(part.getBytes(StandardCharsets.ISO_8859_1));
          found.addAll(decode(in, decoder));
          in.discardReadBytes();
        }
        assertThat(found).isEqualTo(whole);
        assertThat(in.isReadable()).isFalse();
      }
    }
  }

  @Test
  void inlineCommandArgumentsSupportQuotesAndEscapes() throws RespProtocolException {
    assertThat(decode("set \"a \\x41\\n\\\"\\q\\x4\" 'b\\'\\n' c\"d\"\r\n"))
        .containsExactly(List.of("set", "a A\n\"qx4", "b'\\n", "cd"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*2\r\n:3\r\n",
        "*x\r\n",
        "*\r\n",
        "*1\rx",
        "*131073\r\n",
        "*99999999999999999999\r\n",
        "*1\r\n$-1\r\n",
        "*1\r\n$1048577\r\n",
        "*1\r\n$+1\r\n",
        "*1\r\n$1 \r\n",
        "*1\r\n$1\r\nab\r\n",
        "*1\r\n$1\r\na\rb",
        "set \"a\r\n",
        "set 'a\r\n",
        "set \"a\"b\r\n"
      })
  void malformedRespThrowsAProtocolException(String input) {
    assertThatThrownBy(() -> decode(input)).isInstanceOf(RespProtocolException.class);
  }

  @Test
  void protocolErrorMessagesMatchRedis() {
    assertThatThrownBy(() -> decode("*1\r\nx\r\n")).hasMessage("expected '$', got 'x'");
    assertThatThrownBy(() -> decode("*1\r\n\0\r\n")).hasMessage("expected '$', got '\\x00'");
    assertThatThrownBy(() -> decode("*1\r\n$x\r\n")).hasMessage("invalid bulk length");
    assertThatThrownBy(() -> decode("*x\r\n")).hasMessage("invalid multibulk length");
    assertThatThrownBy(() -> decode("a".repeat(64 << 10) + "a"))
        .hasMessage("too big inline request");
  }

  @Test
  void respDecoderRejectsACommandWhoseArgumentsTogetherExceedTheSizeLimit() {
    RespDecoder decoder = new RespDecoder(100);
    ByteBuf in = bytes("*3\r\n$3\r\nSET\r\n$40\r\n" + "k".repeat(40) + "\r\n$60\r\n");
    assertThatThrownBy(() -> decode(in, decoder))
        .hasMessage("command exceeds the limit of 100 bytes");
  }

  @Test
  void overlongLengthPrefixIsRejectedBeforeItsLineEnds() {
    assertThatThrownBy(() -> decode("*" + "1".repeat(30)))
        .isInstanceOf(RespProtocolException.class);
    assertThatThrownBy(() -> decode("*1\r\n$" + "0".repeat(30)))
        .isInstanceOf(RespProtocolException.class);
  }

  @Test
  void decodesACommandWith20000ArgumentsAndTheNextCommand() throws RespProtocolException {
    RespDecoder decoder = new RespDecoder(LIMIT);
    ByteBuf in = bytes("*20000\r\n" + "$1\r\na\r\n".repeat(20_000) + "PING\r\n");
    List<List<String>> found = decode(in, decoder);
    assertThat(found.get(0)).hasSize(20_000);
    assertThat(found.get(1)).containsExactly("PING");
  }

  @Test
  void integerParserAcceptsOnlyCanonicalLongs() {
    assertThat(RespNumbers.parse("-9223372036854775808")).isEqualTo(Long.MIN_VALUE);
    assertThat(RespNumbers.parse("0")).isZero();
    for (String invalid :
        List.of("", "+1", "01", " 1", "1 ", "-0", "1.0", "9223372036854775808", "-", "\u0661")) {
      assertThat(RespNumbers.parse(invalid)).as(invalid).isNull();
    }
  }
}
