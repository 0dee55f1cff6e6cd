/**
 * The default implementation of consensus, on MicroRaft. Only this package and its subpackages use
 * that library, and no other package of a node uses them.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.raft.MicroRaftFactory}. May use only kv-spi and
 * kv-internal.
 */
@NullMarked
package dev.quoin.kv.consensus.raft;

import org.jspecify.annotations.NullMarked;
