/**
 * The server side of backups: serves exports to backup tools, runs scheduled backups, and restores
 * into new directories. May use kv-backup, kv-consensus, kv-core, {@code server.config} and {@code
 * server.dispatch}.
 */
@NullMarked
package dev.quoin.kv.server.backup;

import org.jspecify.annotations.NullMarked;
