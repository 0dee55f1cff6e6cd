package dev.quoin.kv;

import java.time.Duration;
import java.util.Optional;

/**
 * A distributed mutual-exclusion lock, obtained from {@link Lease#lock}. The lock is fair: waiters
 * acquire it in the order they queued. It is not reentrant, so a holder that locks it again blocks
 * until the timeout. Instances are thread-safe.
 */
public interface Lock {
  /** Returns the name of this lock. */
  String name();

  /**
   * Acquires the lock, waiting up to {@code timeout} for it. Transient failures are retried within
   * that time. If the store is slow, the call may take 1.5 seconds longer, and leaves the queue in
   * the background. With a timeout of zero, it waits for the store as long as any other call.
   *
   * <p>A turn costs two writes, one to join the queue and one to release, however many others wait.
   * The first time that a lease waits, there is one more write. A waiter that cannot renew its
   * lease in time loses its place, and joins again at the end.
   *
   * @return the hold; close it to release the lock
   * @throws KvException with {@link ErrorCode#DEADLINE_EXCEEDED} if the lock does not become free
   *     in time, {@link ErrorCode#CANCELLED} if the thread is interrupted, or {@link
   *     ErrorCode#CLOSED} if the lease ends
   */
  Hold lock(Duration timeout);

  /**
   * Acquires the lock if it has no holder and no waiters, and otherwise returns empty.
   *
   * @throws KvException with {@link ErrorCode#CLOSED} if the lease has ended
   */
  Optional<Hold> tryLock();
}
