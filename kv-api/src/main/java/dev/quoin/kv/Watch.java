package dev.quoin.kv;

import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * A stream of the changes to a key range, opened by {@link Keyspace#watch}. Each change is
 * delivered exactly once. Changes to one key, and to all keys that share a {@linkplain
 * Keyspace#batch route}, arrive in the order they occurred. Changes in different shards may arrive
 * in any order.
 *
 * <pre>{@code
 * try (Watch watch = kv.keyspace("orders").watch(KeyRange.all())) {
 *   for (Change change : watch) {
 *     System.out.println(change.key() + " is now " + change.value().orElse(null));
 *   }
 * }
 * }</pre>
 *
 * <p>The store retains a bounded history of changes, from which the watch fetches at the consumer's
 * pace. The watch resumes automatically after a node failure. A consumer that falls behind the
 * retained history gets {@link ErrorCode#HISTORY_GONE}. To recover without missing a change, first
 * open a new watch and then scan the range again.
 *
 * <p>A watch supports one consumer: either one thread that calls {@link #next} or iterates, or one
 * subscriber. Any thread may call {@link #close}.
 *
 * <p>Changes that happen close together are delivered together, at most about 10 ms late, except to
 * a watch of a single key. Watches of one client on the same range share their requests, which adds
 * up to 20 ms. An embedded store and a standalone node keep no history until the first watch
 * starts.
 *
 * <p>A replica's move or failure delays changes by about a second, and the first write of a new
 * keyspace takes up to 100 ms longer.
 *
 * <p>In the history, a change takes about 30 bytes plus its key and values. The store retains the
 * last changes of each keyspace, so heavy writes to one keyspace do not invalidate the tokens of
 * another that rarely changes.
 */
public interface Watch extends Iterable<Change>, Flow.Publisher<Change>, AutoCloseable {
  /**
   * Waits up to {@code timeout} for the next change.
   *
   * @return the change, or empty if the timeout elapses or the watch is closed
   * @throws KvException with a {@linkplain ErrorCode#isRetryable retryable} code if the store is
   *     still unreachable when the timeout elapses, in which case the watch remains usable; with
   *     {@link ErrorCode#HISTORY_GONE} if the watch has fallen too far behind; with {@link
   *     ErrorCode#NOT_FOUND} if the keyspace was dropped; with {@link ErrorCode#FORBIDDEN} if the
   *     caller may no longer read the range; or with {@link ErrorCode#CANCELLED} if the thread is
   *     interrupted, in which case its interrupt status stays set
   */
  Optional<Change> next(Duration timeout);

  /**
   * Returns a token for {@link WatchOptions#from} that resumes just after the last change this
   * watch has delivered, or at the start of this watch if it has delivered none.
   */
  String token();

  /**
   * Returns a blocking iterator over the changes, which ends when the watch is closed. It retries
   * transient failures indefinitely and throws the other exceptions of {@link #next}.
   */
  @Override
  Iterator<Change> iterator();

  /**
   * Delivers changes to a subscriber as it requests them, on a background thread where it may
   * block. Transient failures are retried, and the other failures of {@link #next} go to {@code
   * onError}. Closing the watch signals {@code onComplete}, and cancelling the subscription closes
   * the watch.
   *
   * <p>Only one subscriber is allowed. Any other receives {@code onError} with an {@link
   * IllegalStateException}.
   */
  @Override
  void subscribe(Flow.Subscriber<? super Change> subscriber);

  /** Closes this watch and unblocks its consumer. Calling this again has no effect. */
  @Override
  void close();
}
