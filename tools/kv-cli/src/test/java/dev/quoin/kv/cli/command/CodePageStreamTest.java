package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;

class CodePageStreamTest {
  @Test
  void charactersOutsideTheCodePageAndInvalidBytesAreEscaped() throws IOException {
    Charset codePage = Charset.forName("IBM437");
    ByteArrayOutputStream console = new ByteArrayOutputStream();
    try (OutputStream out = new CodePageStream(console, codePage)) {
      out.write("café 日 ".getBytes(UTF_8));
      out.write(new byte[] {(byte) 0xC3, 'a', (byte) 0x80});
    }
    assertThat(console.toString(codePage)).isEqualTo("café \\xe6\\x97\\xa5 \\xc3a\\x80");
  }
}
