/**
 * The default implementation of consensus, on MicroRaft. Only this package and its subpackages use
 * that library, and no other package of a node uses them.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.raft.MicroRaftFactory}. May use {@code spi} and the
 * encoding of members in {@code consensus.log}.
 */
@NullMarked
package dev.quoin.kv.consensus.raft;

import org.jspecify.annotations.NullMarked;
