package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.wiring.Wiring;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.nio.file.Path;
import java.time.Duration;

/** Options for opening an {@link LmdbEngine}. Immutable. */
public final class LmdbOptions {
  private static final long DEFAULT_MAP_BYTES = 64L << 30;

  /** Smaller than the usual default, because a writable map extends the file to the map's size. */
  private static final long DEFAULT_WRITE_MAP_BYTES = 1L << 30;

  private static final long MIN_MAP_BYTES = 64 << 10;

  /** Small enough to be doubled twice without overflow. */
  private static final long MAX_MAP_BYTES = Long.MAX_VALUE / 4;

  private static final long MAX_DURATION_MILLIS = 86_400_000;

  final Path directory;
  final Platform platform;
  final StorageListener listener;
  private final boolean hasOwnListener;
  final CrashSafety crashSafety;
  final boolean writeMap;
  final boolean readAhead;
  final long mapBytes;

  /** 0 if {@link #mapBytes} is a default. */
  final long givenMapBytes;

  final int maxReaders;
  final int maxTables;
  final Duration readerWait;
  final Duration longRead;
  final boolean readOnly;
  final Duration syncInterval;

  private LmdbOptions(Builder builder) {
    directory = builder.directory;
    platform = builder.platform;
    listener = builder.listener;
    hasOwnListener = builder.hasOwnListener;
    crashSafety = builder.crashSafety;
    writeMap = builder.writeMap && !builder.readOnly;
    readAhead = builder.readAhead;
    mapBytes =
        builder.mapBytes != 0
            ? builder.mapBytes
            : writeMap ? DEFAULT_WRITE_MAP_BYTES : DEFAULT_MAP_BYTES;
    givenMapBytes = builder.mapBytes;
    maxReaders = builder.maxReaders;
    maxTables = builder.maxTables;
    readerWait = builder.readerWait;
    longRead = builder.longRead;
    readOnly = builder.readOnly;
    syncInterval = builder.syncInterval;
  }

  /** Returns default options for an engine in {@code directory}, which is created if missing. */
  public static LmdbOptions at(Path directory) {
    return builder(directory).build();
  }

  /** Returns a builder with the default options for an engine in {@code directory}. */
  public static Builder builder(Path directory) {
    return new Builder(directory);
  }

  /** Returns a builder with these options, for an engine that a node opens. */
  Builder forNode(Path other, Platform nodePlatform, StorageListener nodeListener) {
    Builder copy = new Builder(other);
    copy.platform = Wiring.platform(platform, nodePlatform);
    copy.listener(hasOwnListener ? StorageListener.both(nodeListener, listener) : nodeListener);
    copy.crashSafety = crashSafety;
    copy.writeMap = writeMap;
    copy.readAhead = readAhead;
    copy.mapBytes = givenMapBytes;
    copy.maxReaders = maxReaders;
    copy.maxTables = maxTables;
    copy.readerWait = readerWait;
    copy.longRead = longRead;
    copy.readOnly = readOnly;
    copy.syncInterval = syncInterval;
    return copy;
  }

  /** Builds options. Not thread-safe. Setters reject invalid values with INVALID_ARGUMENT. */
  public static final class Builder {
    private final Path directory;
    private Platform platform = Platform.system();
    private StorageListener listener = StorageListener.logging();
    private boolean hasOwnListener;
    private boolean readOnly;
    private Duration syncInterval = Duration.ofSeconds(1);
    private CrashSafety crashSafety = CrashSafety.POWER_LOSS;
    private boolean writeMap;
    private boolean readAhead = true;
    private long mapBytes;
    private int maxReaders = 512;
    private int maxTables = EngineLimits.GUARANTEED_TABLES;
    private Duration readerWait = Duration.ofSeconds(1);
    private Duration longRead = Duration.ofMinutes(1);

    private Builder(Path directory) {
      this.directory = directory;
    }

    /** Sets the clock, scheduler and file access to use. Default: {@link Platform#system()}. */
    public Builder platform(Platform value) {
      platform = value;
      return this;
    }

    /**
     * Sets the listener for syncs, stalls, damage, failures and long reads. Default: {@link
     * StorageListener#logging()}.
     */
    public Builder listener(StorageListener value) {
      listener = StorageListener.guarded(value);
      hasOwnListener = true;
      return this;
    }

    /** Sets the kind of crash the store must survive. Default: {@link CrashSafety#POWER_LOSS}. */
    public Builder crashSafety(CrashSafety value) {
      crashSafety = value;
      return this;
    }

    /**
     * Sets whether LMDB writes pages through the memory map instead of with system calls ({@code
     * MDB_WRITEMAP}). This is faster, but a full disk can then crash the process, although the
     * engine rejects writes while less than 128 MiB is free. Default: false.
     */
    public Builder writeMap(boolean value) {
      writeMap = value;
      return this;
    }

    /**
     * Sets whether the operating system reads ahead. Disable it for random reads of data that is
     * larger than memory. Default: true.
     */
    public Builder readAhead(boolean value) {
      readAhead = value;
      return this;
    }

    /**
     * Sets the initial size of the memory map, at least 64 KiB. The map reserves address space
     * only, not memory or disk space. When the data outgrows it, the map doubles and all calls
     * pause briefly. Default: 64 GiB, or 1 GiB with {@link #writeMap}.
     */
    public Builder mapBytes(long value) {
      mapBytes = SettingsReader.inRange("mapBytes", value, MIN_MAP_BYTES, MAX_MAP_BYTES);
      return this;
    }

    /** Sets the maximum number of concurrent reads, snapshots and cursors. Default: 512. */
    public Builder maxReaders(int value) {
      maxReaders = (int) SettingsReader.inRange("maxReaders", value, 4, 100_000);
      return this;
    }

    /**
     * Sets the maximum number of tables. Default: 4096, which a replica in a cluster may always
     * have.
     */
    public Builder maxTables(int value) {
      maxTables = (int) SettingsReader.inRange("maxTables", value, 1, 100_000);
      return this;
    }

    /** Sets how long a read waits for a reader before failing with OVERLOADED. Default: 1 s. */
    public Builder readerWait(Duration value) {
      SettingsReader.inRange("readerWait (ms)", value.toMillis(), 0, MAX_DURATION_MILLIS);
      readerWait = value;
      return this;
    }

    /**
     * Sets the age at which an open snapshot or cursor is reported, once, to the listener. A long
     * read prevents the reuse of freed pages and so makes the file grow. Default: 1 min.
     */
    public Builder longRead(Duration value) {
      SettingsReader.inRange("longRead (ms)", value.toMillis(), 0, MAX_DURATION_MILLIS);
      longRead = value;
      return this;
    }

    /**
     * Sets whether to open an existing store without changing any file, which also works on a
     * read-only mount. Writes then fail with UNSUPPORTED. Default: false.
     */
    public Builder readOnly(boolean value) {
      readOnly = value;
      return this;
    }

    /**
     * Sets the time after which a background task syncs buffered writes, up to one day. Zero turns
     * the task off, as does {@link CrashSafety#PROCESS_END}. Default: 1 s.
     */
    public Builder syncInterval(Duration value) {
      SettingsReader.inRange("syncInterval (ms)", value.toMillis(), 0, MAX_DURATION_MILLIS);
      syncInterval = value;
      return this;
    }

    /** Returns options with this builder's current values. */
    public LmdbOptions build() {
      return new LmdbOptions(this);
    }
  }
}
