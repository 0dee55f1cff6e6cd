package dev.quoin.kv.cli.command;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Converts UTF-8 to the code page of a Windows console. A character that the code page lacks is
 * shown as its bytes, as in {@code \xe6\x97\xa5}.
 */
final class CodePageStream extends FilterOutputStream {
  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  private final CharsetEncoder encoder;

  /** The bytes of an incomplete character. */
  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

  private int missing;

  CodePageStream(OutputStream out, Charset codePage) {
    super(out);
    this.encoder = codePage.newEncoder();
  }

  @Override
  public void write(int value) throws IOException {
    int octet = value & 0xFF;
    int leadingOnes = Integer.numberOfLeadingZeros(~(octet << 24));
    if (leadingOnes != 1) {
      writePending();
      missing = Math.max(1, leadingOnes);
    }
    pending.write(octet);
    if (--missing <= 0) {
      writePending();
    }
  }

  private void writePending() throws IOException {
    byte[] bytes = pending.toByteArray();
    pending.reset();
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean canShow = text.indexOf('\uFFFD') < 0 && encoder.canEncode(text);
    out.write((canShow ? text : ESCAPES.formatHex(bytes)).getBytes(encoder.charset()));
  }
}
