package dev.quoin.kv.spi.backup;

import dev.quoin.kv.Bytes;

/** A client that can back up the standalone node or cluster it is connected to. */
public interface BackupSource {
  /**
   * Sends an encoded {@link dev.quoin.kv.spi.message.Request.Export} call and blocks for its
   * response. Applications should use {@code Backup.of(kv)} from kv-backup instead.
   */
  Bytes export(Bytes call);
}
