/**
 * Replication: Raft groups over one shared log, leaderless eventual shards, shard placement and
 * cluster membership.
 *
 * <p>May depend on {@code kv-core} and its dependencies, and uses engines, logs and transports only
 * through their interfaces in {@code kv-spi}. The types of the Raft library do not leave this
 * module.
 */
@NullMarked
package dev.quoin.kv.consensus;

import org.jspecify.annotations.NullMarked;
