/**
 * Backups of stores and clusters, the archive of their changes, and point-in-time restores. Depends
 * on kv-core. Start at {@link dev.quoin.kv.backup.Backup} to create a backup, and at {@link
 * dev.quoin.kv.backup.Backups} to list, verify, prune or restore backups.
 */
@NullMarked
package dev.quoin.kv.backup;

import org.jspecify.annotations.NullMarked;
