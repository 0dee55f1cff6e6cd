/**
 * Optimistic transactions for any store that can read entries and commit a request atomically.
 *
 * <p>Start with {@link dev.quoin.kv.spi.transaction.Transactions}. May depend on {@code
 * dev.quoin.kv}, {@code spi.message} and {@code spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.spi.transaction;

import org.jspecify.annotations.NullMarked;
