package dev.quoin.kv.cli.command;

import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.internal.text.Escapes;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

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
    private static final Pattern UNSAFE =
        Pattern.compile("(?![\t\n]|" + System.lineSeparator() + ")" + Escapes.UNSAFE);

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

    /** Each write must hold whole characters, as those of a {@link PrintStream}'s text do. */
    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(
          Escapes.of(UnsafeBytes.wrap(bytes, from, length), UNSAFE)
              .getBytes(StandardCharsets.UTF_8));
    }
  }
}
