package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Futures;

/** Failures as the futures of others tell of them. */
public final class Failures {
  private Failures() {}

  /** Returns the failure of an attempt that changed nothing. */
  public static KvException of(Throwable thrown) {
    Throwable cause = Futures.unwrap(thrown);
    return cause instanceof KvException failure
        ? failure
        : KvException.notApplied(
            ErrorCode.INTERNAL,
            "a transport failed with " + cause + " (expected: KvException)",
            cause);
  }
}
