/**
 * Redis keyspace notifications, implemented with watches.
 *
 * <p>Start at {@link dev.quoin.kv.resp.pubsub.Subscriptions}. May depend on {@code codec}.
 */
@NullMarked
package dev.quoin.kv.resp.pubsub;

import org.jspecify.annotations.NullMarked;
