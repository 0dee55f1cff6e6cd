/**
 * What a cluster knows of itself: its id, nodes, pools, groups and keyspaces, as a state machine of
 * a Raft group of its own, group 0.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.catalog.Catalog}; {@link
 * dev.quoin.kv.consensus.catalog.CatalogCommand} is what can be asked of it. May use {@code
 * consensus.placement}, {@code raft.codec} for the names of members, {@code core.operation} for its
 * limits, {@code kv-spi} and {@code kv-api} only.
 *
 * <h2>Who decides what</h2>
 *
 * Whoever proposes decides where things go, by {@code consensus.placement}; the command carries the
 * outcome and the catalog only checks it against what it knows. The catalog can therefore not come
 * to different conclusions on nodes of different versions.
 *
 * <pre>
 *   a node:      register ──▶ JOINING ──admit──▶ UP ──drain──▶ DRAINING ──remove──▶ REMOVED
 *                                                 ▲              │ (no replicas left)
 *                                                 └────admit─────┘
 *   a replica:   start move ──▶ ADDING ──step done──▶ REMOVING ──step done──▶ (nothing under way)
 *                                 └──abandon──▶ (nothing under way)
 * </pre>
 */
@NullMarked
package dev.quoin.kv.consensus.catalog;

import org.jspecify.annotations.NullMarked;
