/**
 * The loads of a shop. {@code kv bench transactions} runs them on a cluster and on PostgreSQL, and
 * {@code kv bench sqlite} on an embedded store and on SQLite.
 */
@NullMarked
package dev.quoin.kv.bench.cluster.transactions;

import org.jspecify.annotations.NullMarked;
