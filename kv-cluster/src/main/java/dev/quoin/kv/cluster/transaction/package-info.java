/**
 * Transactions that span several shards, which use two-phase commit.
 *
 * <p>{@link dev.quoin.kv.cluster.transaction.TransactionCoordinator} commits them, and {@link
 * dev.quoin.kv.cluster.transaction.UnresolvedTransactions} completes the transactions of failed
 * coordinators. May use {@code cluster}, but not its subpackages.
 */
@NullMarked
package dev.quoin.kv.cluster.transaction;

import org.jspecify.annotations.NullMarked;
