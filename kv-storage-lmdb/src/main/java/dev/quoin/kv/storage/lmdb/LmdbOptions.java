package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.internal.wiring.OptionValues;
import dev.quoin.kv.internal.wiring.Setting;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Options for opening an {@link LmdbEngine}. Immutable. */
public final class LmdbOptions {
  private static final long MIN_MAP_BYTES = 64 << 10;

  /** Small enough to be doubled twice without overflow. */
  private static final long MAX_MAP_BYTES = Long.MAX_VALUE / 4;

  private static final Setting<CrashSafety> CRASH_SAFETY =
      Setting.choice(
          "crash-safety",
          Map.of("power-loss", CrashSafety.POWER_LOSS, "process-end", CrashSafety.PROCESS_END),
          CrashSafety.POWER_LOSS);
  private static final Setting<Boolean> READ_AHEAD = Setting.flag("read-ahead", true);
  private static final Setting<Long> MAP_BYTES =
      Setting.size("map-bytes", 64L << 30)
          .within("mapBytes", Long::longValue, MIN_MAP_BYTES, MAX_MAP_BYTES);
  private static final Setting<Integer> MAX_READERS =
      Setting.number("max-readers", 512).within("maxReaders", Integer::longValue, 4, 100_000);
  private static final Setting<Integer> MAX_TABLES =
      Setting.number("max-tables", EngineLimits.GUARANTEED_TABLES)
          .within("maxTables", Integer::longValue, 1, 100_000);
  private static final Setting<Duration> READER_WAIT =
      Setting.upToADay("reader-wait-millis", "readerWait (ms)", Duration.ofSeconds(1));
  private static final Setting<Duration> LONG_READ =
      Setting.upToADay("long-read-millis", "longRead (ms)", Duration.ofMinutes(1));
  private static final List<Setting<?>> SETTINGS =
      List.of(
          Setting.READ_ONLY,
          Setting.SYNC_INTERVAL,
          CRASH_SAFETY,
          READ_AHEAD,
          MAP_BYTES,
          MAX_READERS,
          MAX_TABLES,
          READER_WAIT,
          LONG_READ);

  private final OptionValues values;
  final Path directory;
  final Platform platform;
  final StorageListener listener;
  final CrashSafety crashSafety;

  /** Null if it depends on the size of the store. */
  final @Nullable Boolean readAhead;

  final long mapBytes;
  final int maxReaders;
  final int maxTables;
  final Duration readerWait;
  final Duration longRead;
  final boolean readOnly;
  final Duration syncInterval;

  private LmdbOptions(Builder builder) {
    directory = builder.directory;
    values = builder.values;
    platform = values.get(Setting.PLATFORM);
    listener = values.get(Setting.LISTENER);
    readOnly = values.get(Setting.READ_ONLY);
    syncInterval = values.get(Setting.SYNC_INTERVAL);
    crashSafety = values.get(CRASH_SAFETY);
    readAhead = values.isSet(READ_AHEAD) ? values.get(READ_AHEAD) : null;
    maxReaders = values.get(MAX_READERS);
    maxTables = values.get(MAX_TABLES);
    readerWait = values.get(READER_WAIT);
    longRead = values.get(LONG_READ);
    mapBytes = values.get(MAP_BYTES);
  }

  /** Returns default options for an engine in {@code directory}, which is created if missing. */
  public static LmdbOptions at(Path directory) {
    return builder(directory).build();
  }

  /** Returns a builder with the default options for an engine in {@code directory}. */
  public static Builder builder(Path directory) {
    return new Builder(directory);
  }

  /** Returns a builder with these options and a node's settings, for an engine that it opens. */
  Builder forNode(
      Path other, Platform platform, StorageListener listener, Map<String, String> settings) {
    Builder copy = new Builder(other);
    copy.values =
        values
            .onNode(platform, listener)
            .merge("engine " + LmdbEngine.NAME, LmdbOptions.class, SETTINGS, settings);
    return copy;
  }

  /** Builds options. Not thread-safe. Setters reject invalid values with INVALID_ARGUMENT. */
  public static final class Builder {
    private final Path directory;
    private OptionValues values = OptionValues.NONE;

    private Builder(Path directory) {
      this.directory = directory;
    }

    /** Sets the clock, scheduler and file access to use. Default: {@link Platform#system()}. */
    public Builder platform(Platform value) {
      return with(Setting.PLATFORM, value);
    }

    /**
     * Sets the listener for syncs, stalls, damage, failures and long reads. Default: {@link
     * StorageListener#logging()}.
     */
    public Builder listener(StorageListener value) {
      return with(Setting.LISTENER, value);
    }

    /** Sets the kind of crash the store must survive. Default: {@link CrashSafety#POWER_LOSS}. */
    public Builder crashSafety(CrashSafety value) {
      return with(CRASH_SAFETY, value);
    }

    /**
     * Sets whether the operating system reads ahead. By default, it does so while the stores of
     * this process fit in memory. Beyond that, only sequential reads and large values are read
     * ahead.
     */
    public Builder readAhead(boolean value) {
      return with(READ_AHEAD, value);
    }

    /**
     * Sets the initial size of the memory map, at least 64 KiB. The map reserves address space
     * only, not memory or disk space. When the data outgrows it, the map doubles and all calls
     * pause briefly. Default: 64 GiB.
     */
    public Builder mapBytes(long value) {
      return with(MAP_BYTES, value);
    }

    /** Sets the maximum number of concurrent reads, snapshots and cursors. Default: 512. */
    public Builder maxReaders(int value) {
      return with(MAX_READERS, value);
    }

    /**
     * Sets the maximum number of tables. Default: 4096, which a replica in a cluster may always
     * have.
     */
    public Builder maxTables(int value) {
      return with(MAX_TABLES, value);
    }

    /** Sets how long a read waits for a reader before failing with OVERLOADED. Default: 1 s. */
    public Builder readerWait(Duration value) {
      return with(READER_WAIT, value);
    }

    /**
     * Sets the age at which an open snapshot or cursor is reported, once, to the listener. A long
     * read prevents the reuse of freed pages and so makes the file grow. Default: 1 min.
     */
    public Builder longRead(Duration value) {
      return with(LONG_READ, value);
    }

    /**
     * Sets whether to open an existing store without changing any file, which also works on a
     * read-only mount. Writes then fail with UNSUPPORTED. Default: false.
     */
    public Builder readOnly(boolean value) {
      return with(Setting.READ_ONLY, value);
    }

    /**
     * Sets the time after which a background task syncs buffered writes, up to one day. Zero turns
     * the task off, as does {@link CrashSafety#PROCESS_END}. Default: 1 s.
     */
    public Builder syncInterval(Duration value) {
      return with(Setting.SYNC_INTERVAL, value);
    }

    private <T> Builder with(Setting<T> setting, T value) {
      values = values.with(setting, value);
      return this;
    }

    /** Returns options with this builder's current values. */
    public LmdbOptions build() {
      return new LmdbOptions(this);
    }
  }
}
