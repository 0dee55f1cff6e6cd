/**
 * Replication: Raft groups over one shared log, leaderless eventual shards, shard placement and
 * cluster membership.
 *
 * <p>The subpackages are {@code raft} (the default consensus, on MicroRaft), {@code log} (the
 * shared log), {@code replica} (batching, applying and snapshot transfer), {@code space} (admission
 * by memory and disk), {@code group} (assembles a replica), {@code eventual} (leaderless shards and
 * anti-entropy), {@code peer} (calls between nodes), {@code placement}, {@code catalog}, {@code
 * transaction} and {@code cluster}.
 *
 * <p>May depend on {@code kv-core} and its dependencies, and uses engines, logs and transports only
 * through their interfaces in {@code kv-spi}. The types of the Raft library do not leave this
 * module.
 */
@NullMarked
package dev.quoin.kv.consensus;

import org.jspecify.annotations.NullMarked;
