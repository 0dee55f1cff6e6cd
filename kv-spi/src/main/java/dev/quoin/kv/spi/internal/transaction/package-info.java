/**
 * Optimistic transactions for any store that can read entries and commit a request atomically. Not
 * part of the SPI.
 *
 * <p>Start with {@link dev.quoin.kv.spi.internal.transaction.TransactionRunner}. Of {@code
 * spi.transaction}, it may use only {@code TransactionalStore}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.transaction;

import org.jspecify.annotations.NullMarked;
