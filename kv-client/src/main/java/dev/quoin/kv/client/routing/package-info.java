/**
 * Keeps the shard map up to date and chooses the node for each call. Start at {@link
 * dev.quoin.kv.client.routing.Router}.
 *
 * <p>Internal to kv-client. May depend on {@code call}, {@code session} and {@code pool}.
 */
@NullMarked
package dev.quoin.kv.client.routing;

import org.jspecify.annotations.NullMarked;
