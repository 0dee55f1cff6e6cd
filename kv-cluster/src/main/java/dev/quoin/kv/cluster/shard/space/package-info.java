/**
 * Keeps a node within its memory and disk. Nodes report how full they are, and a leader rejects a
 * write before it proposes it, so that every replica can apply every committed entry.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.shard.space.Admission}. Uses no other package of this
 * module.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.space;

import org.jspecify.annotations.NullMarked;
