/**
 * The server side of backups: serves exports to backup tools, runs scheduled backups, and restores
 * into new directories. Depends on kv-backup, kv-consensus and {@code server.dispatch}.
 */
@NullMarked
package dev.quoin.kv.server.backup;

import org.jspecify.annotations.NullMarked;
