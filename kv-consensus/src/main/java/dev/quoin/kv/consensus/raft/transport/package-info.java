/**
 * The network protocol between Raft nodes: message encoding, frames that batch the messages of many
 * groups, and routing between the loops of different nodes.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.raft.transport.MessageRouter}. May use {@code
 * raft.codec}, {@code raft.loop} and {@code spi.transport}.
 */
@NullMarked
package dev.quoin.kv.consensus.raft.transport;

import org.jspecify.annotations.NullMarked;
