package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Durability;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** One caller's write and its outcome. */
final class WriteRequest {
  /** A change to apply in a write transaction. It may be retried in another transaction. */
  interface Change {
    /** Validates the change before anything is written; throws a KvException if it is invalid. */
    void check();

    void apply(Transaction transaction);

    /** Returns false if the change may use the space that is kept for deletes. */
    boolean addsData();

    /** Returns whether the change may use half of that space although it adds data. */
    default boolean isExpiryChange() {
      return false;
    }
  }

  private final Thread caller = Thread.currentThread();
  private final boolean virtual;
  private final @Nullable Change change;
  private final @Nullable Runnable exclusive;
  private final long bytes;
  private final Durability durability;
  private volatile boolean done;
  private @Nullable Throwable failure;

  /** The next request of a finished group. The link lets the leader wake all without allocating. */
  @Nullable WriteRequest next;

  private WriteRequest(
      @Nullable Change change, @Nullable Runnable exclusive, long bytes, Durability durability) {
    this.change = change;
    this.exclusive = exclusive;
    this.bytes = bytes;
    this.durability = durability;
    this.virtual = Thread.currentThread().isVirtual();
  }

  /** Returns a request that may be committed together with others. */
  static WriteRequest of(Change change, long bytes, Durability durability) {
    return new WriteRequest(change, null, bytes, durability);
  }

  /** Returns a request that runs {@code work} outside the gate, with no concurrent writer. */
  static WriteRequest exclusive(Runnable work) {
    return new WriteRequest(null, work, 0, Durability.BUFFERED);
  }

  boolean isVirtual() {
    return virtual;
  }

  @Nullable Runnable exclusive() {
    return exclusive;
  }

  Change change() {
    if (change == null) {
      throw new IllegalStateException("an exclusive request has no change to apply");
    }
    return change;
  }

  long bytes() {
    return bytes;
  }

  boolean wantsSync() {
    return durability == Durability.SYNC;
  }

  boolean hasFailed() {
    return failure != null;
  }

  /** Records a failure. Allocates nothing, so that it works when the heap is full. */
  void fail(Throwable error) {
    failure = error;
  }

  void retry() {
    failure = null;
  }

  boolean isDone() {
    return done;
  }

  /** Marks the request as done and wakes its caller. */
  void finish() {
    done = true;
    if (caller != Thread.currentThread()) {
      LockSupport.unpark(caller);
    }
  }

  void wake() {
    LockSupport.unpark(caller);
  }

  void throwIfFailed() {
    Throwable error = failure;
    if (error != null) {
      throw error instanceof KvException known
          ? known
          : KvException.inDoubt(ErrorCode.INTERNAL, "write failed: " + error, error);
    }
  }
}
