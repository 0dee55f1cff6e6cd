/**
 * Reads a cluster for backups, and creates a cluster from existing data: a backup, an embedded
 * store, or the disks that remain after the loss of a quorum.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.recovery.ClusterExport} and {@link
 * dev.quoin.kv.cluster.recovery.ClusterImport}. May use {@code cluster.membership}, {@code
 * cluster.hosting} and {@code cluster.routing}.
 */
@NullMarked
package dev.quoin.kv.cluster.recovery;

import org.jspecify.annotations.NullMarked;
