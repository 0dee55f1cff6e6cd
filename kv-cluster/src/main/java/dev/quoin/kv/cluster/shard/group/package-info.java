/**
 * Assembles this node's replica of a group from Raft, the shared log and an engine.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.shard.group.GroupReplica}. May use everything in this
 * module except {@code cluster}.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.group;

import org.jspecify.annotations.NullMarked;
