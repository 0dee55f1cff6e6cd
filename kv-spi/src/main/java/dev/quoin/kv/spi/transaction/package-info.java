/**
 * The entry points through which a store offers transactions. Engines need nothing from this
 * package.
 *
 * <p>Start with {@link dev.quoin.kv.spi.internal.transaction.TransactionRunner}. The implementation
 * is in {@code spi.internal.transaction}.
 */
@NullMarked
package dev.quoin.kv.spi.transaction;

import org.jspecify.annotations.NullMarked;
