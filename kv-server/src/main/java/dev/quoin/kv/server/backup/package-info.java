/**
 * The server side of backups: runs scheduled backups, and restores into new directories. May use
 * kv-backup, kv-cluster, kv-core and {@code server.config}.
 */
@NullMarked
package dev.quoin.kv.server.backup;

import org.jspecify.annotations.NullMarked;
