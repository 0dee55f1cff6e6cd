package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Takes one backup after another. Each must hold exactly those of the {@link Replayer}'s keys that
 * were written by its moment.
 */
public final class BackupTaker implements Workload {
  private static final int MAX_PAUSE_MILLIS = 600;

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final Backup backup;
  private final Backups backups;

  /**
   * The write times in each backup, by key, and the backup's moment. All are in epoch milliseconds.
   */
  private record Taken(Map<Bytes, Long> written, long moment) {}

  private final List<Taken> taken = new ArrayList<>();
  private boolean ending;

  public BackupTaker(ClusterDriver cluster) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    this.backup = Backup.of(cluster.client());
    this.backups = newLocation(cluster.world());
  }

  /** Opens an empty location, which only an application thread may use. */
  public static Backups newLocation(World world) {
    SplittableRandom random = world.random().split();
    SimulatedProcess process = new SimulatedProcess(world.time(), random.split(), world::defect);
    Platform platform = new Platform(process, process, random::nextLong, new CrashableFiles());
    return Backups.open(Backups.target("/backups", Map.of(), platform), platform, warning -> {});
  }

  @Override
  public void begin() {
    cluster.thread("backups", this::run);
  }

  private void run() {
    while (!ending) {
      cluster.run(Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)));
      tryToTake();
    }
    // The faults have ended, and so have the writes.
    taken.add(take());
  }

  private void tryToTake() {
    try {
      taken.add(take());
    } catch (KvException e) {
      if (!e.code().isRetryable()
          && e.code() != ErrorCode.DAMAGED
          && e.code() != ErrorCode.IO_ERROR
          && e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      cluster.world().trace().say("a backup fails: " + e.getMessage());
    }
  }

  private Taken take() {
    Restore restore = backups.at(backup.to(backups).moment());
    int keyspace = restore.keyspace(Kv.DEFAULT_KEYSPACE).number();
    Map<Bytes, Long> written = new HashMap<>();
    restore.replay(row -> {
      Bytes stored = row.stored();
      if (stored != null && row.keyspace() == keyspace && Replayer.isOwn(row.key())) {
        written.put(
            row.key(),
            HybridLogicalClock.millis(
                ValueHeader.decode(Kv.DEFAULT_KEYSPACE, row.key(), stored).timestamp()));
      }
    });
    cluster.world().trace().say("the backup of " + restore.moment() + " is complete");
    return new Taken(written, restore.moment().toEpochMilli());
  }

  /** Has the thread take a last backup and end. The replayer must have ended. */
  @Override
  public void end() {
    // Its last write ends within its timeout, but a write that a fault has delayed may follow.
    cluster.run(Duration.ofSeconds(1));
    cluster.until("the delayed calls to arrive", cluster.world().peerFaults()::isDrained);
    ending = true;
  }

  @Override
  public int calls() {
    return taken.size();
  }

  @Override
  public void check(Map<Bytes, Bytes> contents) {
    Map<Bytes, Long> last = taken.getLast().written();
    compare("the last backup", last.keySet(), contents.keySet().stream().filter(Replayer::isOwn));
    for (Taken each : taken) {
      compare(
          "the backup of " + Instant.ofEpochMilli(each.moment()),
          each.written().keySet(),
          last.keySet().stream().filter(key -> last.getOrDefault(key, 0L) <= each.moment()));
    }
  }

  private static void compare(String backup, Set<Bytes> found, Stream<Bytes> expected) {
    Set<Bytes> extra = new TreeSet<>(found);
    List<Bytes> missing = expected.sorted().filter(key -> !extra.remove(key)).toList();
    if (!missing.isEmpty() || !extra.isEmpty()) {
      throw new AssertionError(
          "%s lacks %s and wrongly holds %s".formatted(backup, missing, extra));
    }
  }
}
