package dev.quoin.kv;

/**
 * The reason for a {@link KvException}. Names and numbers are stable, because they appear in the
 * network protocols and in metrics: they are never reused and never change meaning.
 */
public enum ErrorCode {
  /** An argument is invalid, such as an empty key or a malformed name. Retrying cannot help. */
  INVALID_ARGUMENT(1, false),
  /** A key, value, batch or result exceeds a size limit, or a counter would overflow. */
  TOO_LARGE(2, false),
  /** The condition of a write was not met, or the value to increment is not an integer. */
  CONDITION_FAILED(3, false),
  /** The keyspace, table or other named resource does not exist. An absent key is not an error. */
  NOT_FOUND(4, false),
  /** The keys of a batch have different routes; see {@link Keyspace#batch}. */
  CROSS_SHARD(5, false),
  /** The store or pool cannot provide the requested operation or guarantee. */
  UNSUPPORTED(6, false),
  /** The store, lease, snapshot or cursor was closed before or during the call. */
  CLOSED(7, false),
  /** The call did not finish within its time limit. */
  DEADLINE_EXCEEDED(8, true),
  /** No node could serve the call, for example because none is reachable or there is no leader. */
  UNAVAILABLE(9, true),
  /** The client or the store is at capacity and rejected the call. */
  OVERLOADED(10, true),
  /** The call was cancelled, or the calling thread was interrupted. */
  CANCELLED(11, false),
  /** Disk space, a quota or the memory for the index is exhausted. */
  NO_SPACE(12, false),
  /** The operating system reported an I/O error. */
  IO_ERROR(13, false),
  /** Stored data is corrupt: a checksum does not match, or a structure is invalid. */
  DAMAGED(14, false),
  /** A directory or a network port is already in use, by this process or another one. */
  IN_USE(15, false),
  /** The directory contains data of a different storage engine or a different kind of store. */
  WRONG_ENGINE(16, false),
  /** The data was written by a newer version of Quoin. */
  FORMAT_TOO_NEW(17, false),
  /** An unexpected internal error occurred, which indicates a bug in Quoin. */
  INTERNAL(18, false),
  /**
   * The node has discarded the client's session, which it uses to deduplicate retries, and did not
   * apply this attempt of the write. An earlier attempt may have been applied.
   */
  SESSION_EXPIRED(19, false),
  /** The credentials are missing or invalid. */
  UNAUTHENTICATED(20, false),
  /** The caller does not have permission for the operation. */
  FORBIDDEN(21, false),
  /** Concurrent writes conflicted with every attempt of a transaction until its time limit. */
  CONFLICT(22, true),
  /**
   * A watch cannot continue, because the store no longer retains the changes after its position, or
   * because its token belongs to another store. Start a new watch, then scan the range again. Also,
   * the snapshot of {@link Kv#read} has ended.
   */
  HISTORY_GONE(23, false);

  private final int number;
  private final boolean retryable;

  ErrorCode(int number, boolean retryable) {
    this.number = number;
    this.retryable = retryable;
  }

  /** Returns the number that identifies this code in the network protocols. */
  public int number() {
    return number;
  }

  /**
   * Returns whether the failure is transient, so that the same call may succeed later. To learn
   * whether a retry is also safe, use {@link KvException#isRetryable}.
   */
  public boolean isRetryable() {
    return retryable;
  }
}
