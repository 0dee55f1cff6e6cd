/**
 * Optimistic transactions for any store that can read entries and commit a request atomically.
 *
 * <p>Start with {@link dev.quoin.kv.internal.transaction.TransactionRunner}.
 */
@NullMarked
package dev.quoin.kv.internal.transaction;

import org.jspecify.annotations.NullMarked;
