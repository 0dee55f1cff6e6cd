package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;

/** Creates the exceptions that are reported to waiting callers. */
final class ReplicaErrors {
  private ReplicaErrors() {}

  static KvException notApplied(KvException why) {
    return new KvException(why.code(), Outcome.NOT_APPLIED, String.valueOf(why.getMessage()), why);
  }

  static KvException inDoubt(KvException why) {
    return new KvException(why.code(), Outcome.IN_DOUBT, String.valueOf(why.getMessage()), why);
  }

  static KvException inDoubt(ErrorCode code, String message) {
    return new KvException(code, Outcome.IN_DOUBT, message);
  }

  /** Returns the retryable failure for keys that an undecided transaction has locked. */
  static KvException lockConflict() {
    return KvException.notApplied(
        ErrorCode.CONFLICT, "a key is locked by a transaction in progress; retry the operation");
  }
}
