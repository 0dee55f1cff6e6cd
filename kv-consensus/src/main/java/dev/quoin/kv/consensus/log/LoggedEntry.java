package dev.quoin.kv.consensus.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;

/**
 * An entry of a group's log.
 *
 * @param index the log index, starting at 1
 * @param kind the type of {@code data}, from 0 to 255, as defined by the caller
 */
public record LoggedEntry(long index, int term, int kind, Bytes data) {
  public LoggedEntry {
    if (index < 1 || term < 0 || kind < 0 || kind > 255) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "invalid log entry: index %s, term %s, kind %s (expected: index >= 1, term >= 0, kind 0 to 255)"
              .formatted(index, term, kind));
    }
  }
}
