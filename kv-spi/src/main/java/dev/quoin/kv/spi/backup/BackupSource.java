package dev.quoin.kv.spi.backup;

import dev.quoin.kv.Bytes;

/** A client through which the store of its nodes can be backed up. */
public interface BackupSource {
  /**
   * Sends a {@link dev.quoin.kv.spi.message.Request.Export} and returns the answer. Blocks.
   * Applications call {@code Backup.of(kv)} of kv-backup instead.
   */
  Bytes export(Bytes call);
}
