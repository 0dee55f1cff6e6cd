package dev.quoin.kv.core.session;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.internal.Internal;
import org.jspecify.annotations.Nullable;

/**
 * A write that was executed but may not be durable yet. Its owner must call either {@link #confirm}
 * or {@link #fail}, exactly once; retries of the write wait until then. Not thread-safe.
 */
@Internal
public final class Attempt {
  private final Result result;
  private final @Nullable Receipt receipt;

  Attempt(Result result, @Nullable Receipt receipt) {
    this.result = result;
    this.receipt = receipt;
  }

  /** Returns an attempt that no retry waits for, such as that of a write without a session. */
  public static Attempt of(Result result) {
    return new Attempt(result, null);
  }

  public Result result() {
    return result;
  }

  /** Marks the write as durable, so that retries receive its result. */
  public void confirm() {
    if (receipt != null) {
      receipt.end(result);
    }
  }

  /** Marks the write as failed, so that retries receive the same failure. */
  public void fail(KvException failure) {
    if (receipt != null) {
      receipt.fail(failure);
    }
  }

  /** Like {@link Receipt#abandon}. May be called at any time. */
  public void abandon(Throwable defect) {
    if (receipt != null) {
      receipt.abandon(defect);
    }
  }
}
