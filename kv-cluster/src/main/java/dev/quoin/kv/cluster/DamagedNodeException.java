package dev.quoin.kv.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;

/** Damage that stops a cluster node. The message ends with the procedure for the operator. */
@Internal
public final class DamagedNodeException extends KvException {
  private static final long serialVersionUID = 1;

  private DamagedNodeException(KvException damage) {
    super(
        ErrorCode.DAMAGED,
        damage.outcome(),
        damage.getMessage()
            + "; if the other nodes have a majority without this one, move its data directory aside and restart it with an empty one, which they fill; otherwise see entry 3 of docs/guides/operations.md",
        damage);
  }

  /** Adds the procedure to a failure with the code DAMAGED, and returns any other unchanged. */
  public static KvException explain(KvException failure) {
    return failure.code() != ErrorCode.DAMAGED || failure instanceof DamagedNodeException
        ? failure
        : new DamagedNodeException(failure);
  }
}
