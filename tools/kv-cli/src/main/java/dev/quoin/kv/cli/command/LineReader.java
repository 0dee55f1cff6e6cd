package dev.quoin.kv.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Reads lines as bytes. Not thread-safe. */
public final class LineReader {
  /** The maximum line length: enough for the largest value, its key and quoting. */
  public static final int MAX_LINE_BYTES = 64 << 20;

  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private int bufferPosition;
  private int bufferLimit;
  private byte[] line = new byte[1 << 12];
  private boolean terminated;
  private long lines;

  public LineReader(InputStream in) {
    this.in = in;
  }

  /** Returns the buffer that holds the last line read. The buffer may be longer than the line. */
  public byte[] line() {
    return line;
  }

  /** Returns whether the last line ended with a line feed rather than at the end of the input. */
  public boolean isTerminated() {
    return terminated;
  }

  public long lines() {
    return lines;
  }

  /** Reads a line and returns its length without the line feed, or -1 at the end of the input. */
  public int next() throws IOException {
    int length = 0;
    boolean any = false;
    terminated = false;
    while (!terminated && fill()) {
      lines += any ? 0 : 1;
      any = true;
      int end = bufferPosition;
      while (end < bufferLimit && buffer[end] != '\n') {
        end++;
      }
      terminated = end < bufferLimit;
      int part = end - bufferPosition;
      if (length + part > MAX_LINE_BYTES) {
        throw new UsageException(
            "the line is longer than %s bytes; check that each record ends with a line feed"
                .formatted(MAX_LINE_BYTES));
      }
      if (length + part > line.length) {
        line = Arrays.copyOf(line, Math.max(line.length * 2, length + part));
      }
      System.arraycopy(buffer, bufferPosition, line, length, part);
      length += part;

      bufferPosition += terminated ? part + 1 : part;
    }
    return any ? length : -1;
  }

  private boolean fill() throws IOException {
    if (bufferPosition < bufferLimit) {
      return true;
    }
    bufferPosition = 0;
    bufferLimit = Math.max(0, in.read(buffer));
    return bufferLimit > 0;
  }
}
