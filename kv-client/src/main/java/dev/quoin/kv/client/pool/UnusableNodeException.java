package dev.quoin.kv.client.pool;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;

/**
 * The failure of a call that was never sent, because connecting to the node failed with a code that
 * is not retryable, as for an untrusted certificate. It keeps that code, but concerns only the one
 * node: another may still serve the call.
 */
public final class UnusableNodeException extends KvException {
  private static final long serialVersionUID = 1L;

  private final boolean hasAlternative;

  UnusableNodeException(KvException cause, boolean hasAlternative) {
    super(cause.code(), Outcome.NOT_APPLIED, String.valueOf(cause.getMessage()), cause);
    this.hasAlternative = hasAlternative;
  }

  @Override
  public boolean isUnsupportedOperation() {
    return false;
  }

  /** Returns whether a failure is of this type, and another node was worth trying at the time. */
  public static boolean hasAlternative(KvException failure) {
    return failure instanceof UnusableNodeException unusable && unusable.hasAlternative;
  }
}
