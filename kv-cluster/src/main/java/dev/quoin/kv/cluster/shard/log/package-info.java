/**
 * A node's write-ahead log. All groups share one physical log, so one sync covers all pending
 * writes. The package is independent of Raft and treats votes, members and commands as bytes.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.shard.log.SharedLog}; {@link
 * dev.quoin.kv.cluster.shard.log.GroupLog} is one group's view. May use {@code spi.log}, {@code
 * spi.consensus} and {@code spi.codec}. {@code docs/internals/log.md} describes the record format
 * and the design.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.log;

import org.jspecify.annotations.NullMarked;
