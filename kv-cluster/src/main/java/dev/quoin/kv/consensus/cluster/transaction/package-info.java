/**
 * Transactions that span several shards, which use two-phase commit.
 *
 * <p>{@link dev.quoin.kv.consensus.cluster.transaction.TransactionCoordinator} commits them, and
 * {@link dev.quoin.kv.consensus.cluster.transaction.UnresolvedTransactions} completes the
 * transactions of failed coordinators. May use {@code consensus.cluster}, but not its subpackages.
 */
@NullMarked
package dev.quoin.kv.consensus.cluster.transaction;

import org.jspecify.annotations.NullMarked;
