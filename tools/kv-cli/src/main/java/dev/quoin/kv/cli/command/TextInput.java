package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.stream.Stream;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/** Opens text input according to its byte-order mark. */
public final class TextInput {
  private static final ByteOrderMark[] MARKS = {
    ByteOrderMark.UTF_8, ByteOrderMark.UTF_16BE, ByteOrderMark.UTF_16LE
  };

  private TextInput() {}

  /**
   * Removes the mark, if any, and converts UTF-16 to UTF-8. Other input is passed through. Reading
   * malformed UTF-16 throws a {@link java.nio.charset.CharacterCodingException}.
   */
  public static InputStream utf8(InputStream in) throws IOException {
    BOMInputStream file =
        BOMInputStream.builder().setInputStream(in).setByteOrderMarks(MARKS).get();
    Charset charset = file.hasBOM() ? Charset.forName(file.getBOMCharsetName()) : UTF_8;
    return charset.equals(UTF_8)
        ? file
        : ReaderInputStream.builder()
            .setReader(new InputStreamReader(file, charset.newDecoder()))
            .setCharset(UTF_8)
            .get();
  }

  /** Returns whether {@link #utf8} would take the start of some bytes for a mark. */
  public static boolean startsWithMark(Bytes bytes) {
    return Stream.of(MARKS).anyMatch(mark -> bytes.startsWith(Bytes.copyOf(mark.getBytes())));
  }
}
