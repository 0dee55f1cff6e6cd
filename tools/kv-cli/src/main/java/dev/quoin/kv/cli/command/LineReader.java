package dev.quoin.kv.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Reads lines as bytes, tracking the offset and checksum of the input. Not thread-safe. */
public final class LineReader {
  /** The maximum line length: enough for the largest value, its key and quoting. */
  private static final int MAX_LINE_BYTES = 64 << 20;

  private final InputStream in;
  private final CRC32C crc = new CRC32C();
  private final byte[] buffer = new byte[1 << 16];
  private int bufferPosition;
  private int bufferLimit;
  private byte[] line = new byte[1 << 12];
  private boolean terminated;
  private long offset;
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

  /** Returns the offset of the first byte after the last line read. */
  public long offset() {
    return offset;
  }

  public long lines() {
    return lines;
  }

  /** Returns the checksum of the bytes before {@link #offset}. */
  public long checksum() {
    return crc.getValue();
  }

  /** Reads a line and returns its length without the line feed, or -1 at the end of the input. */
  public int next() throws IOException {
    int length = 0;
    boolean any = false;
    terminated = false;
    while (!terminated && fill()) {
      any = true;
      int end = bufferPosition;
      while (end < bufferLimit && buffer[end] != '\n') {
        end++;
      }
      terminated = end < bufferLimit;
      int part = end - bufferPosition;
      if (length + part > MAX_LINE_BYTES) {
        throw new UsageException(
            "line %s is longer than %s bytes; check that each record ends with a line feed"
                .formatted(lines + 1, MAX_LINE_BYTES));
      }
      if (length + part > line.length) {
        line = Arrays.copyOf(line, Math.max(line.length * 2, length + part));
      }
      System.arraycopy(buffer, bufferPosition, line, length, part);
      length += part;
      int taken = terminated ? part + 1 : part;
      crc.update(buffer, bufferPosition, taken);
      bufferPosition += taken;
      offset += taken;
    }
    if (!any) {
      return -1;
    }
    lines++;
    return length;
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
