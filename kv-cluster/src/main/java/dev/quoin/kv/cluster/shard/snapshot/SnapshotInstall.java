package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One attempt to fetch a snapshot from another replica of the group. It tries an incremental
 * transfer if this replica has data, and otherwise, or if that fails, a full one. Parts are
 * requested one at a time, throttled and written straight to disk, and the result is fully
 * verified. The active engine is untouched until {@link ReplicaEngine#adopt}. A failed attempt has
 * no effect, and the next one starts from scratch.
 *
 * <p>A full transfer streams the live entries. It copies the engine's files only if the peer had to
 * drop a table during the transfer, which a checkpoint survives.
 *
 * <p>Runs on the scheduler.
 */
public final class SnapshotInstall implements AutoCloseable {

  /** The local replica as a second source, for the entries that the peer cannot read. */
  @FunctionalInterface
  public interface OwnState {
    /** Has no state to offer. */
    OwnState NONE = index -> CompletableFuture.completedFuture(Optional.empty());

    /** Returns the state at exactly this index, if it can. The caller closes it. */
    CompletableFuture<Optional<FrozenState>> at(long index);
  }

  private static final System.Logger LOG = System.getLogger(SnapshotInstall.class.getName());

  private final Transfer.Parts parts;
  private final Transfer incremental;
  private final Transfer stream;
  private final Transfer files;

  /**
   * Prepares to fetch a snapshot that covers at least {@code index} and is to replace {@code
   * engine}. The peer's engine must be of the same type.
   *
   * @param minFreeBytes the disk space to leave free, or 0 for no more than any transfer leaves
   */
  public SnapshotInstall(
      ReplicaEngine engine,
      SnapshotPeer peer,
      Throttle throttle,
      Scheduler scheduler,
      long index,
      long minFreeBytes,
      OwnState own) {
    this.parts =
        new Transfer.Parts(
            engine,
            peer,
            throttle,
            scheduler,
            index,
            minFreeBytes,
            own,
            new AtomicLong(),
            new AtomicReference<>(CopyProgress.NONE),
            new CompletableFuture<>());
    this.files = new FileTransfer(parts, parts.done()::completeExceptionally);
    this.stream = new DifferenceTransfer(parts, false, this::streamFailed);
    this.incremental = new DifferenceTransfer(parts, true, this::fallBackToCopy);
  }

  /**
   * Starts the attempt. Must be called only once.
   *
   * @return the snapshot's applied index, once it is complete, verified and durable; fails with the
   *     peer's failure, DAMAGED, NO_SPACE, IO_ERROR or CLOSED
   */
  public CompletableFuture<Long> begin() {
    if (parts.engine().applied() <= 0) {
      return beginFullCopy();
    }
    incremental.begin();
    return parts.done();
  }

  /** Like {@link #begin}, but reads the local engine only where the peer is damaged. */
  public CompletableFuture<Long> beginFullCopy() {
    stream.begin();
    return parts.done();
  }

  /** Returns the bytes that were received, or compared in an incremental transfer. */
  public CopyProgress progress() {
    return Objects.requireNonNull(parts.progress().get());
  }

  /** Returns whether the attempt has succeeded, failed or been cancelled. */
  public boolean isDone() {
    return parts.done().isDone();
  }

  /**
   * Returns whether this node lacked room for the peer's state, but has it without its old data.
   */
  public boolean fitsInPlaceOfOldData() {
    long bytes = parts.copyBytes().get();
    return bytes > 0 && parts.engine().hasRoomInPlaceOfData(bytes);
  }

  private void fallBackToCopy(Throwable why) {
    if (!parts.done().isDone()) {
      LOG.log(
          Level.INFO,
          "the incremental transfer to {0} failed, so a full one follows: {1}",
          parts.engine().home().engine(),
          why);
      var _ = beginFullCopy();
    }
  }

  private void streamFailed(Throwable why) {
    if (why instanceof KvException known && known.code() == ErrorCode.NOT_FOUND) {
      files.begin();
    } else {
      parts.done().completeExceptionally(why);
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
    incremental.end();
    stream.end();
    files.end();
  }
}
