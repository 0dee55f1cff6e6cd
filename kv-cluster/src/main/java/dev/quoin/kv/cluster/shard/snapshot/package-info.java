/**
 * Snapshot transfer between replicas, either incremental or as a full copy of a checkpoint.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.shard.snapshot.SnapshotInstall}. May use {@code kv-core},
 * {@code kv-spi} and {@code kv-internal}. Nothing here runs on the Raft loop.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.snapshot;

import org.jspecify.annotations.NullMarked;
