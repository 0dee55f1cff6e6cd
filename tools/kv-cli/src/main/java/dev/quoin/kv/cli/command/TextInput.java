package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.internal.text.ByteOrderMark;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/** Opens text input according to its byte-order mark. */
public final class TextInput {
  private TextInput() {}

  /**
   * Removes the mark, if any, and converts UTF-16 to UTF-8. Other input is passed through. Reading
   * malformed UTF-16 throws a {@link java.nio.charset.CharacterCodingException}.
   */
  public static InputStream utf8(InputStream in) throws IOException {
    PushbackInputStream file = new PushbackInputStream(in, ByteOrderMark.MAX_BYTES);
    byte[] start = file.readNBytes(ByteOrderMark.MAX_BYTES);
    ByteOrderMark mark = ByteOrderMark.of(start);
    file.unread(start, mark.length(), start.length - mark.length());
    return mark.charset().equals(UTF_8)
        ? file
        : ReaderInputStream.builder()
            .setReader(new InputStreamReader(file, mark.charset().newDecoder()))
            .setCharset(UTF_8)
            .get();
  }
}
