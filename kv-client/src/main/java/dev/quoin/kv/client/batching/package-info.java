/**
 * Combines small calls to one node into a single request. Start at {@link
 * dev.quoin.kv.client.batching.Batcher}.
 *
 * <p>Internal to kv-client. May depend on {@code call} and {@code session}.
 */
@NullMarked
package dev.quoin.kv.client.batching;

import org.jspecify.annotations.NullMarked;
