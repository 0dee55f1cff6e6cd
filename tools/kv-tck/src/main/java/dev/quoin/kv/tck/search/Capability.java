package dev.quoin.kv.tck.search;

/**
 * An optional part of the API, or of a {@link Stack}. Programs use only those that they are given.
 */
public enum Capability {
  /** Expiry, {@code increment} and {@code append}. */
  UPDATES,
  WATCHES,
  TRANSACTIONS,
  /** In a transaction, only the last page of a scan may be empty. The API does not promise that. */
  FILLED_PAGES,
  LEASES,
  CAPACITIES,
  /** The stack advances its clock, and really stops the store to reopen or restore it. */
  CONTROL,
  /** {@code Kv.read}. */
  SNAPSHOTS,
  /** Keys of up to 4 KiB with long common prefixes. The search raises the limits first. */
  LONG_KEYS
}
