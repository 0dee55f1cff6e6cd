/** Backups and restores: start at {@link dev.quoin.kv.backup.Backup}. */
module dev.quoin.kv.backup {
  requires transitive dev.quoin.kv.core;
  requires dev.quoin.kv.internal;
  requires static com.google.errorprone.annotations;

  exports dev.quoin.kv.backup;

  uses dev.quoin.kv.spi.backup.BackupTargetFactory;
}
