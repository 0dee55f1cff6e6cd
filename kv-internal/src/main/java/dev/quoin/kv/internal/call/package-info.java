/**
 * The calls of a keyspace as the client, the embedded store and the transports share them: the view
 * of a snapshot, the outcome of retries, work on a range in steps, and the memory of unfinished
 * calls.
 *
 * <p>Start with {@link dev.quoin.kv.internal.call.AcceptedCalls}. May depend on {@code store},
 * {@code wire} and {@code concurrent}.
 */
@NullMarked
package dev.quoin.kv.internal.call;

import org.jspecify.annotations.NullMarked;
