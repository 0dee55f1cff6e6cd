/**
 * Futures, executors, backoff and collections that know nothing of a store.
 *
 * <p>Start with {@link dev.quoin.kv.internal.concurrent.Callbacks}. Depends only on the SPI.
 */
@NullMarked
package dev.quoin.kv.internal.concurrent;

import org.jspecify.annotations.NullMarked;
