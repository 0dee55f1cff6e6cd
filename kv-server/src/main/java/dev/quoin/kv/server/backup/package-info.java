/**
 * A node's part in backups: it answers those who make one, makes its own on a schedule, and makes
 * directories of what is restored. Depends on kv-backup, kv-consensus and {@code server.dispatch}.
 */
@NullMarked
package dev.quoin.kv.server.backup;

import org.jspecify.annotations.NullMarked;
