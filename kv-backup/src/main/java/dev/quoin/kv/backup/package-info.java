/**
 * Backups of stores and clusters, the archive of their changes, and restores to a moment. Depends
 * on kv-core. Start at {@link dev.quoin.kv.backup.Backup} to make one, and at {@link
 * dev.quoin.kv.backup.Backups} for those that exist.
 */
@NullMarked
package dev.quoin.kv.backup;

import org.jspecify.annotations.NullMarked;
