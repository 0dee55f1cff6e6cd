/**
 * The cluster's metadata: its id, nodes, pools, groups and keyspaces, held in a state machine that
 * Raft group 0 replicates.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.catalog.Catalog}; {@link
 * dev.quoin.kv.cluster.catalog.CatalogCommand} lists its commands. May use only {@code
 * cluster.placement}, {@code core.operation} for its limits, {@code kv-spi}, {@code kv-internal}
 * and {@code kv-api}.
 *
 * <p>The proposer of a command computes the placement with {@code cluster.placement}. The command
 * carries the result and the catalog only validates it, so replicas on different releases cannot
 * diverge.
 *
 * <pre>
 *   node:  register ──▶ JOINING ──admit──▶ UP ──drain──▶ DRAINING ──remove──▶ REMOVED
 *                                           ▲              │ (no replicas left)
 *                                           └────admit─────┘
 *   move:  start ──▶ ADDING ──finish step──▶ REMOVING ──finish step──▶ (no move)
 *                      └──abandon──▶ (no move)
 * </pre>
 */
@NullMarked
package dev.quoin.kv.cluster.catalog;

import org.jspecify.annotations.NullMarked;
