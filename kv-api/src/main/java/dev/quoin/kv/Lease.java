package dev.quoin.kv;

import java.time.Duration;

/**
 * A lease that ties locks, semaphore permits, leaderships and entries to the life of this process.
 * It is obtained from {@link Kv#lease} and renewed in the background. Closing it releases
 * everything that it owns. If the process crashes or cannot reach the store, the store releases
 * everything after {@link #time}, to which a cluster adds a margin for clock skew of 2.5 seconds by
 * default. A lease that has ended cannot be revived; create a new one.
 *
 * <pre>{@code
 * try (Lease lease = kv.lease(Duration.ofSeconds(10));
 *     Hold hold = lease.lock("billing").lock(Duration.ofMinutes(1))) {
 *   bill(hold.token());
 * }
 * }</pre>
 *
 * <p>A process that pauses for longer than the lease time, for example during garbage collection,
 * may lose its locks to other processes. {@link #isValid} detects this as soon as the process
 * resumes, but a pause can also occur between that check and the next action. Where mutual
 * exclusion is essential, have the protected resource check the {@linkplain Hold#token fencing
 * token}.
 *
 * <p>Locks, semaphores and elections are stored in the keyspace {@code locks}, for which the caller
 * needs read and write permission. Instances are thread-safe.
 *
 * <p>Renewals and {@link #onLost} do not wait for the application's continuations or its queued
 * calls. Renewals also overtake the client's other calls. A saturated node, however, answers them
 * as late as any other request. A full store still renews leases and releases locks. Acquiring one
 * fails with {@code NO_SPACE}, except in a cluster up to 109% of its memory budget.
 */
public interface Lease extends AutoCloseable {
  /** Returns how long this lease lasts without renewal, as passed to {@link Kv#lease}. */
  Duration time();

  /** Returns whether this lease is valid, based on the local clock. Does not contact the store. */
  boolean isValid();

  /** Returns how long this lease stays valid without another renewal, or zero if it has ended. */
  Duration remaining();

  /**
   * Registers a listener that runs once if this lease is lost: because it could not be renewed in
   * time, another client deleted one of its locks, or a keyspace with its entries was dropped and
   * created again. If the lease is already lost, the listener runs right away. Closing the lease
   * does not trigger the listener.
   *
   * @param listener runs on a background thread and may block
   */
  void onLost(Runnable listener);

  /**
   * Writes an entry that is deleted when this lease ends. A later put or delete of the key through
   * a {@link Keyspace} detaches the entry from the lease, and the lease stays valid.
   *
   * <p>Closing the lease makes all its entries absent at once. Watches see up to 32 of them as
   * deletes, and the rest as expiries within about a second. A renewal costs one write per keyspace
   * and shard in which the lease has entries, and causes no watch events.
   *
   * <p>The lease is lost, with all its locks, if a keyspace in which it has entries is dropped and
   * created again before the next renewal. If the keyspace stays absent, only those entries are
   * gone, and neither a renewal nor {@link #close} creates it again.
   *
   * @throws KvException with {@link ErrorCode#CLOSED} if the lease has ended, or for the same
   *     reasons as {@link Keyspace#put}
   */
  void put(String keyspace, Bytes key, Bytes value);

  /**
   * Returns a handle to the named lock, without acquiring it. All clients of the store that use the
   * same name share the lock.
   *
   * @param name 1 to 200 bytes in UTF-8, without curly braces
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the name is invalid
   */
  Lock lock(String name);

  /**
   * Returns a handle to the named semaphore, without acquiring a permit.
   *
   * @param name a name of the same form as for {@link #lock}
   * @param permits the maximum number of holders, from 1 to 1,000. The store does not record this
   *     number, so all clients must pass the same one.
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if an argument is invalid
   */
  Semaphore semaphore(String name, int permits);

  /**
   * Returns a handle to the named election, without joining it.
   *
   * @param name a name of the same form as for {@link #lock}
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the name is invalid
   */
  Election election(String name);

  /**
   * Ends this lease, releases its holds and deletes its entries. Calling this again has no effect.
   *
   * @throws KvException if something could not be released within the store's timeout; the release
   *     then continues in the background until the lease expires
   */
  @Override
  void close();
}
