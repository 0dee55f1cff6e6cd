package dev.quoin.kv.core.operation;

import dev.quoin.kv.internal.wire.ValueWithExpiry;
import dev.quoin.kv.spi.message.Request;

/** The expiries that a scan returns. With any, each value is an encoded {@link ValueWithExpiry}. */
public enum ScannedExpiries {
  NONE,
  /** An entry that a lease owns has the lease's current end. */
  ALL,
  /** An entry that a lease owns has no expiry. */
  OWN;

  public static ScannedExpiries of(Request.Scan request) {
    return !request.withExpiries() ? NONE : request.omitsLeaseEnds() ? OWN : ALL;
  }
}
