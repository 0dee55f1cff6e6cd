package dev.quoin.kv.simulation.check;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A backup location in memory, whose files can be damaged. */
public final class SimulatedLocation implements BackupTarget {
  private enum Damage {
    FLIPPED,
    TRUNCATED,
    UNREADABLE,
    MISSING
  }

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSSX", Locale.ROOT);

  private final NavigableMap<String, Bytes> files = new TreeMap<>();
  private final Set<String> unreadable = new HashSet<>();
  private long endMillis;

  @Override
  public void write(String folder, String name, Bytes content) {
    files.put(folder + "/" + name, content);
    unreadable.remove(folder + "/" + name);
    if (name.endsWith(".manifest")) {
      endMillis =
          Math.max(endMillis, Instant.from(STAMP.parse(name.split("_", 3)[1])).toEpochMilli());
    }
  }

  @Override
  public @Nullable Bytes read(String folder, String name) {
    if (unreadable.contains(folder + "/" + name)) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "Input/output error");
    }
    return files.get(folder + "/" + name);
  }

  @Override
  public SortedMap<String, Long> list(String folder) {
    SortedMap<String, Long> found = new TreeMap<>();
    files
        .subMap(folder + "/", folder + "/~")
        .forEach((path, content) ->
            found.put(path.substring(folder.length() + 1), (long) content.length()));
    return found;
  }

  @Override
  public void delete(String folder, String name) {
    files.remove(folder + "/" + name);
    unreadable.remove(folder + "/" + name);
  }

  /** Returns the latest moment that any manifest was written for. */
  public long endMillis() {
    return endMillis;
  }

  /** Damages a random file in a random way, and describes that. */
  public String damage(SplittableRandom random) {
    List<String> paths =
        files.entrySet().stream()
            .filter(file -> !file.getValue().isEmpty())
            .map(Map.Entry::getKey)
            .toList();
    String path = paths.get(random.nextInt(paths.size()));
    byte[] content = Objects.requireNonNull(files.get(path)).toByteArray();
    int at = random.nextInt(content.length);
    Damage damage = Damage.values()[random.nextInt(Damage.values().length)];
    switch (damage) {
      case FLIPPED -> {
        content[at] ^= 1;
        files.put(path, Bytes.copyOf(content));
      }
      case TRUNCATED -> files.put(path, Bytes.copyOf(content).slice(0, at));
      case UNREADABLE -> unreadable.add(path);
      case MISSING -> files.remove(path);
    }
    return path + " is " + damage;
  }

  /** Returns a copy, which a check can read and mark without helping the nodes. */
  public SimulatedLocation copy() {
    SimulatedLocation copy = new SimulatedLocation();
    copy.files.putAll(files);
    copy.unreadable.addAll(unreadable);
    return copy;
  }

  /** Opens the backups for calls that take no simulated time. */
  public Backups open(World world) {
    Clock clock = new SimulatedProcess(world.time(), world.random().split(), world::defect);
    Scheduler timeless =
        new Scheduler() {
          @Override
          public void execute(Runnable readAhead) {
            // The caller reads the file when it needs it.
          }

          @Override
          public Cancellable schedule(Runnable endOfPause, Duration delay) {
            endOfPause.run();
            return () -> {};
          }
        };
    return Backups.open(
        this,
        new Platform(clock, timeless, world.random().split()::nextLong, new CrashableFiles()),
        warning -> {});
  }

  @Override
  public String toString() {
    return "location";
  }
}
