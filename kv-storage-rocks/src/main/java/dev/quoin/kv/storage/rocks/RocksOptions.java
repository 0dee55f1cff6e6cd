package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.internal.wiring.OptionValues;
import dev.quoin.kv.internal.wiring.Setting;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.storage.Damage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options for opening a {@link RocksEngine}. Use {@link #at} for the defaults or {@link #builder}
 * to change them. Any option may change between openings of the same directory. Immutable.
 */
public final class RocksOptions {
  /** The compression algorithm for the blocks of table files. */
  public enum Compression {
    /** No compression. Suits values that are already compressed or random. */
    NONE,
    /** LZ4 compression, the default. */
    LZ4
  }

  private static final Setting<Compression> COMPRESSION =
      Setting.choice(
          "compression", Map.of("none", Compression.NONE, "lz4", Compression.LZ4), Compression.LZ4);
  private static final Setting<Boolean> EXTERNAL_LOG = Setting.flag("external-log", false);
  private static final Setting<Long> TABLE_BUFFER_BYTES =
      Setting.size("table-buffer-bytes", 64L << 20)
          .within("tableBufferBytes", Long::longValue, 64 << 10, 4L << 30);
  private static final Setting<Integer> BLOCK_BYTES =
      Setting.smallSize("block-bytes", 4 << 10)
          .within("blockBytes", Integer::longValue, 1 << 10, 1 << 20);
  private static final Setting<Integer> BLOOM_BITS_PER_KEY =
      Setting.number("bloom-bits-per-key", 10).within("bloomBitsPerKey", Integer::longValue, 0, 64);
  private static final Setting<Integer> MAX_OPEN_FILES =
      Setting.number("max-open-files", -1)
          .checked(files ->
              files == -1 ? -1 : (int) SettingsReader.inRange("maxOpenFiles", files, 16, 1 << 20));
  private static final Setting<Integer> BACKGROUND_JOBS =
      Setting.number("background-jobs", Math.max(2, Runtime.getRuntime().availableProcessors()))
          .within("backgroundJobs", Integer::longValue, 2, 256);
  private static final List<Setting<?>> SETTINGS =
      List.of(
          Setting.READ_ONLY,
          Setting.SYNC_INTERVAL,
          COMPRESSION,
          EXTERNAL_LOG,
          TABLE_BUFFER_BYTES,
          BLOCK_BYTES,
          BLOOM_BITS_PER_KEY,
          MAX_OPEN_FILES,
          BACKGROUND_JOBS);

  private final Path directory;
  private final OptionValues values;
  private final @Nullable RocksResources resources;
  private final @Nullable Consumer<Damage> findings;

  private RocksOptions(Builder from) {
    directory = from.directory;
    values = from.values;
    resources = from.resources;
    findings = from.findings;
  }

  /** Returns default options for an engine in {@code directory}, which is created if missing. */
  public static RocksOptions at(Path directory) {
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
            .merge("engine " + RocksEngine.NAME, RocksOptions.class, SETTINGS, settings);
    copy.resources = resources;
    return copy;
  }

  Path directory() {
    return directory;
  }

  Platform platform() {
    return values.get(Setting.PLATFORM);
  }

  StorageListener listener() {
    return values.get(Setting.LISTENER);
  }

  @Nullable RocksResources resources() {
    return resources;
  }

  Compression compression() {
    return values.get(COMPRESSION);
  }

  boolean externalLog() {
    return values.get(EXTERNAL_LOG);
  }

  long tableBufferBytes() {
    long bytes = values.get(TABLE_BUFFER_BYTES);
    // Writers wait for flushes only once a table has four memtables, whatever their budget.
    return values.isSet(TABLE_BUFFER_BYTES) || resources != null
        ? bytes
        : Math.min(bytes, RocksResources.DEFAULT_SHARE_BYTES / 4);
  }

  int blockBytes() {
    return values.get(BLOCK_BYTES);
  }

  int bloomBitsPerKey() {
    return values.get(BLOOM_BITS_PER_KEY);
  }

  int maxOpenFiles() {
    return values.get(MAX_OPEN_FILES);
  }

  int backgroundJobs() {
    return values.get(BACKGROUND_JOBS);
  }

  boolean readOnly() {
    return findings != null || values.get(Setting.READ_ONLY);
  }

  Duration syncInterval() {
    return values.get(Setting.SYNC_INTERVAL);
  }

  /** Returns the consumer of damage if the store is opened for salvage, and otherwise null. */
  @Nullable Consumer<Damage> findings() {
    return findings;
  }

  /** Builds options. Not thread-safe. Setters reject invalid values with INVALID_ARGUMENT. */
  public static final class Builder {
    private final Path directory;
    private OptionValues values = OptionValues.NONE;
    private @Nullable RocksResources resources;
    private @Nullable Consumer<Damage> findings;

    private Builder(Path directory) {
      this.directory = Objects.requireNonNull(directory, "directory");
    }

    /**
     * Sets the clock, scheduler and file access that the engine uses. RocksDB itself always uses
     * the real file system and its own threads. Default: {@link Platform#system()}.
     */
    public Builder platform(Platform value) {
      return with(Setting.PLATFORM, value);
    }

    /**
     * Sets the listener for syncs, manual compactions, damage and failures. Background compactions
     * and write stalls appear only in the statistics. Default: {@link StorageListener#logging()}.
     */
    public Builder listener(StorageListener value) {
      return with(Setting.LISTENER, value);
    }

    /** Sets the block cache and memtable budget. Default: a process-wide shared instance. */
    public Builder resources(RocksResources value) {
      resources = Objects.requireNonNull(value, "resources");
      return this;
    }

    /** Sets the compression of new table files. Default: {@link Compression#LZ4}. */
    public Builder compression(Compression value) {
      return with(COMPRESSION, value);
    }

    /**
     * Sets whether the caller keeps a log from which it replays lost writes, so that the engine
     * needs no write-ahead log. If true, writes accept only {@code Durability.NONE}, {@link
     * RocksEngine#sync} makes them durable by flushing all tables atomically, and after a crash the
     * engine reopens in the state of the last flush. Default: false.
     */
    public Builder externalLog(boolean value) {
      return with(EXTERNAL_LOG, value);
    }

    /**
     * Sets the size at which a table's memtable is flushed, from 64 KiB to 4 GiB. The engine uses a
     * smaller size if it has less than 8 GiB of disk space. Default: 64 MiB, or less if the default
     * {@link RocksResources} are small.
     */
    public Builder tableBufferBytes(long value) {
      return with(TABLE_BUFFER_BYTES, value);
    }

    /** Sets the uncompressed block size of table files, from 1 KiB to 1 MiB. Default: 4 KiB. */
    public Builder blockBytes(int value) {
      return with(BLOCK_BYTES, value);
    }

    /** Sets the Bloom filter bits per key, up to 64, or 0 for no filter. Default: 10. */
    public Builder bloomBitsPerKey(int value) {
      return with(BLOOM_BITS_PER_KEY, value);
    }

    /** Sets the limit on open table files, at least 16, or -1 for no limit. Default: -1. */
    public Builder maxOpenFiles(int value) {
      return with(MAX_OPEN_FILES, value);
    }

    /**
     * Sets the maximum number of concurrent flushes and compactions of this engine, from 2 to 256.
     * Default: the number of processors, but at least 2.
     */
    public Builder backgroundJobs(int value) {
      return with(BACKGROUND_JOBS, value);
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
     * the task off, as does {@link #externalLog}. Default: 1 s.
     */
    public Builder syncInterval(Duration value) {
      return with(Setting.SYNC_INTERVAL, value);
    }

    /** Makes the engine read-only, and has it report damage and continue instead of failing. */
    Builder salvage(Consumer<Damage> value) {
      findings = value;
      return listener(StorageListener.NONE);
    }

    private <T> Builder with(Setting<T> setting, T value) {
      values = values.with(setting, value);
      return this;
    }

    /** Returns options with this builder's current values. */
    public RocksOptions build() {
      return new RocksOptions(this);
    }
  }
}
