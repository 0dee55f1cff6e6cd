/**
 * Sends the gets, puts and deletes that wait for a shard as one operation. Start at {@link
 * dev.quoin.kv.client.batching.Batcher}.
 *
 * <p>Internal to kv-client. May depend on {@code call} and {@code routing}.
 */
@NullMarked
package dev.quoin.kv.client.batching;

import org.jspecify.annotations.NullMarked;
