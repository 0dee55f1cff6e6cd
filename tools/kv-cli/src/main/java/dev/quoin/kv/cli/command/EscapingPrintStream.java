package dev.quoin.kv.cli.command;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A stream for text shown on a terminal. Escapes control characters as in {@code \x1b}, so that
 * arguments, stored data and server responses cannot inject terminal escape sequences.
 */
final class EscapingPrintStream extends PrintStream {
  EscapingPrintStream(OutputStream to, boolean flushedByLine) {
    super(new Escaper(to), flushedByLine, StandardCharsets.UTF_8);
  }

  /**
   * Writes a control sequence, such as a color change or a carriage return, without escaping it.
   */
  static void control(PrintStream stream, String sequence) {
    if (stream instanceof EscapingPrintStream escaping) {
      ((Escaper) escaping.out).control(sequence);
    } else {
      stream.print(sequence);
    }
  }

  private static final class Escaper extends FilterOutputStream {
    /** The UTF-8 lead byte of the C1 control characters, U+0080 to U+009F. */
    private static final int C1_LEAD_BYTE = 0xC2;

    private static final boolean IS_CRLF = System.lineSeparator().equals("\r\n");

    private int lead;

    /** The number of continuation bytes still expected after {@link #lead}. */
    private int remaining;

    Escaper(OutputStream out) {
      super(out);
    }

    void control(String sequence) {
      try {
        out.write(sequence.getBytes(StandardCharsets.US_ASCII));
      } catch (IOException e) {
        // The next regular write reports the failure.
      }
    }

    @Override
    public void write(int octet) throws IOException {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      ByteArrayOutputStream escaped = new ByteArrayOutputStream(length + 16);
      for (int i = from; i < from + length; i++) {
        int octet = bytes[i] & 0xFF;
        boolean endsLine =
            IS_CRLF && octet == '\r' && i + 1 < from + length && bytes[i + 1] == '\n';
        if (isText(octet) || endsLine) {
          escaped.write(octet);
        } else {
          escaped.writeBytes(
              String.format(Locale.ROOT, "\\x%02x", octet).getBytes(StandardCharsets.US_ASCII));
        }
      }
      out.write(escaped.toByteArray());
    }

    private boolean isText(int octet) {
      if (octet >= 0x80 && octet < 0xC0) {
        boolean expected = remaining > 0 && (lead != C1_LEAD_BYTE || octet >= 0xA0);
        remaining--;
        return expected;
      }
      lead = octet;
      remaining = octet < 0xC2 ? 0 : octet < 0xE0 ? 1 : octet < 0xF0 ? 2 : 3;
      return octet >= 0xC2 || octet == '\n' || octet == '\t' || (octet >= 0x20 && octet < 0x7F);
    }
  }
}
