package dev.quoin.kv.spi.consensus;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;

/**
 * An entry of a group's log.
 *
 * @param index the log index, starting at 1
 * @param term the term of the leader that appended it
 * @param kind {@link #COMMAND}, or up to 255 for the implementation's own entries, such as changes
 *     of the members
 * @param data the content
 */
public record LoggedEntry(long index, int term, int kind, Bytes data) {
  /**
   * The kind of an entry whose data is a proposed command, unchanged, so that the node can replay
   * it. An empty one has no command.
   */
  public static final int COMMAND = 1;

  /** Throws INVALID_ARGUMENT if a number is out of range. */
  public LoggedEntry {
    if (index < 1 || term < 0 || kind < 0 || kind > 255) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "invalid log entry: index %s, term %s, kind %s (expected: index >= 1, term >= 0, kind 0 to 255)"
              .formatted(index, term, kind));
    }
  }
}
