package dev.quoin.kv.spi.message;

import dev.quoin.kv.spi.internal.Internal;

/**
 * The limits that a replica enforces while it applies a transaction from the log.
 *
 * <p>During an upgrade, replicas of two releases apply the same entries, and must agree on which of
 * them fail. Changing a limit therefore needs a new {@link Feature} level.
 */
@Internal
public final class TransactionLimits {
  /** The maximum total size of the values that the steps of a request may read from one shard. */
  public static final long MAX_READ_BYTES = 256 << 10;

  private TransactionLimits() {}
}
