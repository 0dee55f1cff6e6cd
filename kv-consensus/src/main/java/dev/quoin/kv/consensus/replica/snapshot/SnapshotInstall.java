package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;

/**
 * One attempt to fetch a snapshot from another replica of the group. It tries an incremental
 * transfer if this replica has data, and otherwise, or if that fails, copies the files. Parts are
 * requested one at a time, throttled and written straight to disk, and the result is fully
 * verified. The active engine is untouched until {@link ReplicaEngine#adopt}. A failed attempt has
 * no effect, and the next one starts from scratch.
 *
 * <p>Runs on the scheduler.
 */
public final class SnapshotInstall implements AutoCloseable {
  private final Transfer.Parts parts;
  private final Transfer copy;
  private final Transfer difference;

  /**
   * Prepares to fetch a snapshot that covers at least {@code index} and is to replace {@code
   * engine}. The peer's engine must be of the same type.
   */
  public SnapshotInstall(
      ReplicaEngine engine,
      SnapshotPeer peer,
      Throttle throttle,
      Scheduler scheduler,
      SnapshotListener listener,
      long index) {
    this.parts =
        new Transfer.Parts(
            engine, peer, throttle, scheduler, listener, index, new CompletableFuture<>());
    this.copy = new FileTransfer(parts, parts.done()::completeExceptionally);
    this.difference = new DifferenceTransfer(parts, this::fallBackToCopy);
  }

  /**
   * Starts the attempt. Must be called only once.
   *
   * @return the snapshot's applied index, once it is complete, verified and durable; fails with the
   *     peer's failure, DAMAGED, NO_SPACE, IO_ERROR or CLOSED
   */
  public CompletableFuture<Long> begin() {
    if (parts.engine().applied() == 0) {
      return beginFullCopy();
    }
    difference.begin();
    return parts.done();
  }

  /** Like {@link #begin}, but reuses nothing of the local engine. */
  public CompletableFuture<Long> beginFullCopy() {
    copy.begin();
    return parts.done();
  }

  /** Returns whether the attempt has succeeded, failed or been cancelled. */
  public boolean isDone() {
    return parts.done().isDone();
  }

  private void fallBackToCopy(Throwable why) {
    if (!parts.done().isDone()) {
      parts.listener().copying(why);
      copy.begin();
    }
  }

  /**
   * Cancels the attempt if it is still running. Blocks until it no longer accesses the disk, so
   * that the directory can be removed or reopened. Idempotent.
   */
  @Override
  public void close() {
    parts
        .done()
        .completeExceptionally(
            KvException.notApplied(ErrorCode.CLOSED, "the snapshot transfer was cancelled"));
    difference.end();
    copy.end();
  }
}
