package dev.quoin.kv.cli.records;

import dev.quoin.kv.cli.command.UsageException;

/**
 * Detects whether a TSV file has LF or CRLF line endings.
 *
 * <p>A carriage return before a line feed is ambiguous, because a value may end in one. {@link
 * RecordWriter} therefore writes an empty line before the first such value. From that marker on, a
 * trailing carriage return belongs to the value. A file that mixes LF and CRLF without the marker
 * is rejected.
 */
final class LineEndings {
  private enum End {
    UNKNOWN,
    LF,
    CRLF,
    /** LF endings after the marker: a trailing carriage return is part of the value. */
    MARKED
  }

  private End end = End.UNKNOWN;
  private boolean afterEmptyLine;

  /**
   * Returns the length of the next line, excluding a carriage return that is part of its ending.
   *
   * @param terminated whether the line ended with a line feed
   * @throws UsageException if the line ending differs from that of earlier lines
   */
  int contentLength(byte[] line, int length, boolean terminated) {
    boolean marked = afterEmptyLine;
    afterEmptyLine = length == 0;
    if (length == 0 || end == End.MARKED) {
      return length;
    }
    if (line[length - 1] != '\r') {
      if (terminated) {
        expect(end != End.CRLF, "LF but earlier lines end in CRLF");
        end = End.LF;
      }
      return length;
    }
    if (length == 1) {
      return 0;
    }
    if (marked && end != End.CRLF) {
      end = End.MARKED;
      return length;
    }
    expect(end != End.LF, "CRLF but earlier lines end in LF");
    end = End.CRLF;
    return length - 1;
  }

  private static void expect(boolean condition, String found) {
    if (!condition) {
      throw new UsageException(
          "ends in "
              + found
              + "; use the same line endings throughout, or put an empty line before the first"
              + " value that ends in a carriage return");
    }
  }
}
