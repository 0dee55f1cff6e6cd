package dev.quoin.kv.opener;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.BOMInputStream;

/** Reads text that is UTF-8, or has a byte-order mark, as editors on Windows save it. */
public final class TextFile {
  private TextFile() {}

  /** Decodes a whole file, without its mark. Malformed input becomes U+FFFD. */
  public static String decode(byte[] file) {
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setByteArray(file)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16BE, ByteOrderMark.UTF_16LE)
            .get()) {
      return IOUtils.toString(in, in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
