package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.spi.backup.BackupSource;
import java.nio.file.Path;

/**
 * Backs up a store while it stays online: {@code Backup.of(kv).to(directory)}. Immutable.
 *
 * <p>A backup is a consistent copy of all keyspaces as of one moment during the call. It is
 * incremental by default: only the differences from the previous backup in the same location are
 * written.
 *
 * <p>A backup that falls behind the writes starts again or fails. It gives up if the change history
 * overflows. It also gives up once it has copied nothing but new writes for 10 minutes, or for ten
 * times its earlier running time if that is longer. The backup of a single store then warns, and
 * starts again from a snapshot. The store keeps overwritten values meanwhile, and ends the backup
 * with NO_SPACE if it needs their room. The backup of a cluster fails with UNAVAILABLE.
 *
 * <p>An embedded store is backed up from a snapshot, except with LMDB, whose file would grow with
 * every write meanwhile. There, the backup reads the live data as on a node, and the store keeps
 * the history from then on. Such a backup also holds every change that is made while it runs, so
 * heavy writes make it larger and slower.
 *
 * <p>Dropping a keyspace can fail a backup that reads a snapshot, whether of an embedded store or
 * after an overflow. It then fails with NOT_FOUND; start it again.
 */
public final class Backup {
  /** The default read rate: 32 MiB of entries per second. */
  public static final long DEFAULT_RATE = 32 << 20;

  /** The minimum read rate, 1 MiB per second. A slower backup would poll for changes too rarely. */
  public static final long MIN_RATE = 1 << 20;

  private final Kv kv;
  private final long rate;
  private final boolean full;
  private final boolean takesOver;

  private Backup(Kv kv, long rate, boolean full, boolean takesOver) {
    this.takesOver = takesOver;
    this.kv = kv;
    this.rate = rate;
    this.full = full;
  }

  /**
   * Returns a backup of an {@code EmbeddedKv}, or of the node or cluster that a {@code KvClient} is
   * connected to. Nothing is read until {@code to} is called.
   *
   * @throws KvException UNSUPPORTED if {@code kv} is of any other type
   */
  public static Backup of(Kv kv) {
    if (!(kv instanceof EmbeddedKv || kv instanceof BackupSource)) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "cannot back up a " + kv.getClass().getName() + "; use an EmbeddedKv or a KvClient");
    }
    return new Backup(kv, DEFAULT_RATE, false, false);
  }

  /**
   * Returns a copy of this backup that reads at most {@code bytesPerSecond} from the store. What is
   * written during the backup does not count toward that rate.
   *
   * @throws KvException INVALID_ARGUMENT if the rate is below {@link #MIN_RATE}
   */
  public Backup rate(long bytesPerSecond) {
    return new Backup(kv, checkRate(bytesPerSecond), full, takesOver);
  }

  static long checkRate(long rate) {
    if (rate < MIN_RATE) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "rate: " + rate + " bytes per second (expected: at least 1 MiB)");
    }
    return rate;
  }

  /** Returns a copy of this backup that writes all entries and reuses no earlier files. */
  public Backup full() {
    return new Backup(kv, rate, true, takesOver);
  }

  /**
   * Returns a copy of this backup that takes the location from another copy of the same store,
   * whose scheduled backups are refused from then on.
   */
  public Backup takingOver() {
    return new Backup(kv, rate, full, true);
  }

  /** Writes the backup to a directory. Otherwise behaves like {@link #to(Backups)}. */
  public BackupInfo to(Path directory) {
    try (Backups backups = Backups.open(directory)) {
      return to(backups);
    }
  }

  /**
   * Writes the backup, blocking until it is durable. Interrupting the thread cancels it. An
   * incomplete backup is never listed.
   *
   * @throws KvException INVALID_ARGUMENT if the location holds the backups of another store; IN_USE
   *     if another copy of this store owns it, which can take 25 seconds to find out; or another
   *     code if the backup fails despite retries
   */
  public BackupInfo to(Backups backups) {
    if (kv instanceof EmbeddedKv embedded) {
      Repository repository = backups.repository();
      Export live = StoreExport.live(embedded);
      Runnable checkOwner = admit(live, repository);
      if (StoreExport.isCostlyToFreeze(embedded)) {
        return BackupRun.run(live, repository, rate, full, checkOwner);
      }
      // Unlike a scan of the live data, a snapshot leaves the change history off.
      long floor = ChangeCapture.floor(repository, live.layout());
      try (StoreExport frozen =
          ChangeCapture.afterFloor(repository, floor, () -> StoreExport.frozen(embedded, floor))) {
        return BackupRun.run(frozen, repository, rate, full, checkOwner);
      }
    }
    RemoteExport source = new RemoteExport(((BackupSource) kv)::export);
    Runnable checkOwner = admit(source, backups.repository());
    BackupInfo info =
        BackupRun.reported(
            backups.repository().platform.clock(),
            source::report,
            () -> BackupRun.run(source, backups.repository(), rate, full, checkOwner));
    return info;
  }

  /** Waits until the store may write, and returns a check that it still may. */
  private Runnable admit(Export source, Repository repository) {
    Ownership ownership = new Ownership(source, repository, OwnerClaim.MAX_RENEWAL);
    if (takesOver) {
      ownership.takeOver();
    } else {
      ownership.awaitAdmission();
    }
    return ownership::check;
  }
}
