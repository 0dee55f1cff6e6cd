/**
 * The binary encoding of endpoints, memberships, operations and log entries, used both in the log
 * and in messages between nodes.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.raft.codec.RaftCodec}. May use MicroRaft's model and
 * {@code spi.codec}.
 */
@NullMarked
package dev.quoin.kv.consensus.raft.codec;

import org.jspecify.annotations.NullMarked;
