package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.ValueHeader;

/**
 * The most that a write can add to an engine batch: its entries with their headers, their records
 * in the expiry index, and the result that its session stores. Both kinds of pool check it before
 * they log the write. It is no part of the replicated state, so releases may differ in it. Not
 * thread-safe.
 */
public final class WriteCost {

  /** The maximum size of the results of one log entry, which may all belong in one engine value. */
  public static final int MAX_RESULT_BYTES = 15 << 20;

  private static final int PLAIN_HEADER_BYTES = ValueHeader.MAX_BYTES - Long.BYTES;

  private long records;
  private long bytes;
  private long rewrittenBytes;
  private long resultBytes;
  private boolean removesExpired;

  public static WriteCost of(Command command) {
    WriteCost cost = new WriteCost();
    command.addCostTo(cost);
    return cost;
  }

  /** Returns the size of an entry in an engine, with its index record if it expires. */
  public static long entryBytes(Bytes key, int valueBytes, boolean expires) {
    long entry = (long) key.length() + valueBytes;
    return expires
        ? entry + ValueHeader.MAX_BYTES + ExpiryIndex.recordBytes(key) + PLAIN_HEADER_BYTES
        : entry + PLAIN_HEADER_BYTES;
  }

  /** Adds an entry or, in an eventual pool, a tombstone. */
  public void put(Bytes key, int valueBytes, boolean expires) {
    records += expires ? 2 : 1;
    bytes += entryBytes(key, valueBytes, expires);
    rewrittenBytes += WriteView.countedBytes(key) - key.length();
  }

  void remove(Bytes key) {
    records++;
    bytes += key.length();
    rewrittenBytes += WriteView.countedBytes(key) - key.length();
  }

  /** Adds an upper bound on changes that depend on the stored data. */
  void rewrite(long maxBytes) {
    rewrittenBytes += maxBytes;
  }

  /**
   * Records that the command also removes expired entries, as many as its log entry has room for.
   */
  void removeExpired() {
    removesExpired = true;
  }

  /**
   * Returns whether the command uses any room that its log entry has left, if entries have expired.
   */
  public boolean removesExpired() {
    return removesExpired;
  }

  /** Adds to the size of the result. Only a transaction's is large enough to count. */
  void result(long maxBytes) {
    resultBytes += maxBytes;
  }

  /** Adds the branches of a transaction, of which only one runs. */
  void either(WriteCost one, WriteCost other) {
    records += Math.max(one.records, other.records);
    bytes += Math.max(one.bytes, other.bytes);
    rewrittenBytes += Math.max(one.rewrittenBytes, other.rewrittenBytes);
    resultBytes += Math.max(one.resultBytes, other.resultBytes);
  }

  /** Returns the size of the engine records that follow from the write alone. */
  public long bytes() {
    return bytes;
  }

  public long resultBytes() {
    return resultBytes;
  }

  /**
   * Returns the most that the write and its result take of {@link WriteView#MAX_LOG_ENTRY_BYTES}.
   */
  public long logEntryBytes() {
    return bytes + records * WriteView.CHANGE_BYTES + rewrittenBytes + resultBytes;
  }

  /** Throws TOO_LARGE unless an engine can hold the write and its result. */
  public void check(long maxBatchBytes) {
    check("the write, with its headers and index records,", bytes, maxBatchBytes);
    check("the result of the transaction", resultBytes, MAX_RESULT_BYTES);
  }

  /** Throws TOO_LARGE if {@code what} has more than {@code max} bytes. */
  public static void check(String what, long size, long max) {
    if (size > max) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "%s needs %s bytes (expected: <= %s); send fewer keys at a time"
              .formatted(what, size, max));
    }
  }
}
