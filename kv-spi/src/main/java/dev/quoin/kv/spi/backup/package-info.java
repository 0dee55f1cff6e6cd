/**
 * Where backups are kept. Depends on kv-api and {@code spi.runtime}. Start at {@link
 * dev.quoin.kv.spi.backup.BackupTarget}.
 */
@NullMarked
package dev.quoin.kv.spi.backup;

import org.jspecify.annotations.NullMarked;
