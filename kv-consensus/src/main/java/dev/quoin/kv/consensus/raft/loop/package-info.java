/**
 * Event loops shared by many Raft groups. A loop runs tasks and timers on a scaled clock, and holds
 * back messages until the state that they vouch for is durable.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.raft.loop.RaftLoop}; {@link
 * dev.quoin.kv.consensus.raft.loop.RaftGroup} is one group on it. A loop has no thread: {@link
 * dev.quoin.kv.consensus.raft.loop.LoopThreads}, a test or a simulation drives it. May use
 * MicroRaft, {@code raft.codec}, {@code spi.runtime} and {@code kv-api}; only {@link
 * dev.quoin.kv.consensus.raft.loop.NodeState} and {@code RaftGroup} use MicroRaft's internals.
 */
@NullMarked
package dev.quoin.kv.consensus.raft.loop;

import org.jspecify.annotations.NullMarked;
