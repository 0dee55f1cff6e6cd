/**
 * The SPI for backup storage. Start with {@link dev.quoin.kv.spi.backup.BackupTarget}. Depends on
 * kv-api and {@code spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.spi.backup;

import org.jspecify.annotations.NullMarked;
