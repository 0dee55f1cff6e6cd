package dev.quoin.kv.internal.watch;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;

/**
 * A keyspace that says when its entries expire, so that a copy of them need not wait for the store
 * to report each expiry. An entry that a lease owns has no expiry here, because a renewal does not
 * change the entry.
 *
 * <p>Both calls fail with {@code UNSUPPORTED} on a node or cluster that has not been upgraded.
 */
public interface ExpiryReads {
  /** Reads a page in which each value is an encoded {@code ValueWithExpiry}. */
  Page scanWithOwnExpiries(Scan scan);

  /**
   * Opens a watch whose changes have their {@linkplain ResumableChanges#expiresAtMillis expiries}.
   */
  Watch watchWithExpiries(KeyRange range);
}
