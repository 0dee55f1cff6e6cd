/**
 * Backups of stores and clusters, the archive of their changes, and point-in-time restores. Depends
 * on kv-core. Start at {@link dev.quoin.kv.backup.Backup} to create a backup, and at {@link
 * dev.quoin.kv.backup.Backups} to list, verify, prune or restore backups.
 *
 * <h2>How a backup works</h2>
 *
 * <p>A backup scans each shard page by page, on any replica, and collects the changes made during
 * the scan. It then chooses a millisecond as its point in time. Every shard advances its clock past
 * that time and completes the transactions prepared before it, and the backup keeps the changes up
 * to that time. The archive does the same once per interval, without the scan. A backup of an
 * embedded store reads a snapshot instead. In a cluster, the leader of the catalog runs the
 * schedule.
 *
 * <p>Each incremental backup adds a layer to the data that a keyspace has in a shard. That data is
 * written in full again after 32 layers, or when the increments outweigh it. Pruning deletes the
 * files of failed backups after two days.
 *
 * <p>A manifest names the log entries at which it ends, by index and time. The archive continues
 * only in a cluster that has those entries.
 *
 * <h2>The files of format 1</h2>
 *
 * <ul>
 *   <li>{@code data/NAME.rows}: entries and deletions, in files of about 2 MiB.
 *   <li>{@code data/NAME.keys}: the keys and checksums of those entries, which the next backup
 *       compares with the store. A restore uses them, if intact, to skip entries that a later layer
 *       deletes.
 *   <li>{@code data/NAME.pin}: the files that a running backup or restore uses, which pruning must
 *       keep.
 *   <li>{@code data/NAME.damaged} and {@code log/NAME.damaged}: markers for a damaged file or
 *       segment. Verification removes a marker if it reads the file intact.
 *   <li>{@code backups/}: one manifest per backup, and a copy of it. A manifest lists the pools,
 *       the keyspaces, and every required file with its length and CRC32C. It is written last, so
 *       an incomplete backup is never listed.
 *   <li>{@code definitions/}: the quotas, capacities and numbers of replicas of a backup or
 *       segment, if any differs from the default. If a quota or capacity changed within the archive
 *       interval of the restored time, the larger one applies.
 *   <li>{@code changes/}: the rows of the archive's segments.
 *   <li>{@code log/}: the manifests of the archive's segments.
 *   <li>{@code owner/}: the claim and status of the store that owns the location.
 *   <li>{@code restores/}: the number of stores restored since the newest backup.
 * </ul>
 *
 * <p>A directory that a backup creates is accessible only to its owner.
 */
@NullMarked
package dev.quoin.kv.backup;

import org.jspecify.annotations.NullMarked;
