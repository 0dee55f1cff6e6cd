/**
 * Routes requests to a local replica or to another node, and retries them during leader changes.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.routing.RoutedShard}. May use {@code cluster.membership}
 * and {@code cluster.hosting}.
 */
@NullMarked
package dev.quoin.kv.cluster.routing;

import org.jspecify.annotations.NullMarked;
