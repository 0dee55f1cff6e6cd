package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.spi.backup.BackupSource;
import java.nio.file.Path;

/**
 * Backs a store up while it serves: {@code Backup.of(kv).to(directory)}. Immutable.
 *
 * <p>A backup holds all keyspaces as of one moment during the call. Only what differs from the last
 * backup in the same place is written.
 */
public final class Backup {
  /** How many bytes of entries are read a second, unless told otherwise. */
  public static final long USUAL_RATE = 32 << 20;

  /** Below this the changes made meanwhile would be collected too rarely. */
  public static final long LEAST_RATE = 1 << 20;

  private final Kv kv;
  private final long rate;
  private final boolean full;

  private Backup(Kv kv, long rate, boolean full) {
    this.kv = kv;
    this.rate = rate;
    this.full = full;
  }

  /** Returns the backup of an {@code EmbeddedKv}, or of what a {@code KvClient} is connected to. */
  public static Backup of(Kv kv) {
    if (!(kv instanceof EmbeddedKv || kv instanceof BackupSource)) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "store: " + kv.getClass().getName() + " (expected: an EmbeddedKv or a KvClient)");
    }
    return new Backup(kv, USUAL_RATE, false);
  }

  /** Returns the same, reading at most so many bytes a second. */
  public Backup rate(long bytesPerSecond) {
    return new Backup(kv, checkRate(bytesPerSecond), full);
  }

  static long checkRate(long rate) {
    if (rate < LEAST_RATE) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "rate: " + rate + " bytes a second (expected: at least 1 MiB)");
    }
    return rate;
  }

  /** Returns the same, sharing no file with earlier backups. */
  public Backup full() {
    return new Backup(kv, rate, true);
  }

  /** Makes the backup in a directory, as {@link #to(Backups)}. */
  public BackupInfo to(Path directory) {
    try (Backups backups = Backups.open(directory)) {
      return to(backups);
    }
  }

  /**
   * Makes the backup, which is durable on return. Blocks; an interrupt cancels it.
   *
   * @throws KvException if it fails despite retries, and then no half of it is listed;
   *     INVALID_ARGUMENT if the place holds the backups of another store
   */
  public BackupInfo to(Backups backups) {
    if (kv instanceof EmbeddedKv embedded) {
      try (StoreExport frozen = StoreExport.frozen(embedded)) {
        return BackupRun.run(frozen, backups.repository(), rate, full);
      }
    }
    return BackupRun.run(
        new RemoteExport(((BackupSource) kv)::export), backups.repository(), rate, full);
  }
}
