/**
 * Commands for backup, restore and recovery from a loss of quorum. Start reading at {@link
 * dev.quoin.kv.cli.backup.BackupCommand}. Within this module, depends only on {@code command}.
 */
@NullMarked
package dev.quoin.kv.cli.backup;

import org.jspecify.annotations.NullMarked;
