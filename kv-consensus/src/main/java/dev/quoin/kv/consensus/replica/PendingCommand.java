package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.operation.Command;
import java.util.concurrent.CompletableFuture;

/** An admitted command that is waiting for its result. */
record PendingCommand(
    Bytes encoded, Command command, long deadlineNanos, CompletableFuture<Applied> result) {
  boolean isLateAt(long nanos) {
    return deadlineNanos - nanos <= 0;
  }
}
