package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wiring.OptionValues;
import dev.quoin.kv.internal.wiring.Setting;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.segment.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Immutable options for opening a {@link MmapEngine}. Use {@link #at} for the defaults. */
public final class MmapOptions {
  private static final int MIN_SEGMENT_BYTES = 4 << 10;

  private static final Setting<Integer> SEGMENT_BYTES =
      Setting.smallSize("segment-bytes", 64 << 20)
          .within("segmentBytes", Integer::longValue, MIN_SEGMENT_BYTES, Address.MAX_SEGMENT_BYTES)
          .checked(bytes -> bytes & -8);
  private static final Setting<Long> INDEX_MEMORY_BYTES =
      Setting.size("index-memory-bytes", Share.ENGINE_INDEXES.ofHeap())
          .within("indexMemoryBytes", Long::longValue, 64 << 10, Long.MAX_VALUE);
  private static final Setting<Double> GARBAGE_RATIO = ratio("garbage-ratio", "garbageRatio", 0.12);
  private static final Setting<Double> BUSY_GARBAGE_RATIO =
      ratio("busy-garbage-ratio", "busyGarbageRatio", 0.5);
  private static final Setting<Boolean> COMPACT_IN_BACKGROUND =
      Setting.flag("compact-in-background", true);
  private static final Setting<Boolean> MAPPED_WRITES = Setting.flag("mapped-writes", true);
  private static final List<Setting<?>> SETTINGS =
      List.of(
          Setting.READ_ONLY,
          Setting.SYNC_INTERVAL,
          SEGMENT_BYTES,
          INDEX_MEMORY_BYTES,
          GARBAGE_RATIO,
          BUSY_GARBAGE_RATIO,
          COMPACT_IN_BACKGROUND,
          MAPPED_WRITES);

  private final Path directory;
  private final OptionValues values;

  private MmapOptions(Builder builder) {
    this.directory = builder.directory;
    this.values = builder.values;
  }

  private static Setting<Double> ratio(String name, String label, double defaultValue) {
    return Setting.decimal(name, defaultValue)
        .checked(ratio -> {
          if (!(ratio >= 0.01 && ratio <= 0.9)) {
            throw KvException.notApplied(
                ErrorCode.INVALID_ARGUMENT, label + ": " + ratio + " (expected: 0.01 to 0.9)");
          }
          return ratio;
        });
  }

  /** Returns the default options for an engine in {@code directory}. */
  public static MmapOptions at(Path directory) {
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
            .merge("engine " + MmapEngine.NAME, MmapOptions.class, SETTINGS, settings);
    return copy;
  }

  /** Returns the directory that holds the engine's files. */
  public Path directory() {
    return directory;
  }

  /** Returns whether the engine only reads its files. */
  public boolean readOnly() {
    return values.get(Setting.READ_ONLY);
  }

  /** Returns the segment size in bytes. A batch that exceeds it gets a larger segment. */
  public int segmentBytes() {
    return values.get(SEGMENT_BYTES);
  }

  /** Returns the memory limit for the hash index and the ordered index together, in bytes. */
  public long indexMemoryBytes() {
    return values.get(INDEX_MEMORY_BYTES);
  }

  boolean hasOwnMemoryLimit() {
    return values.isSet(INDEX_MEMORY_BYTES);
  }

  /** Returns the time after which buffered writes are synced, or zero for no background sync. */
  public Duration syncInterval() {
    return values.get(Setting.SYNC_INTERVAL);
  }

  /** Returns the fraction of used disk space that may be garbage while the engine is idle. */
  public double garbageRatio() {
    return values.get(GARBAGE_RATIO);
  }

  /** Returns the fraction of used disk space that may be garbage under sustained writes. */
  public double busyGarbageRatio() {
    double ratio = values.get(BUSY_GARBAGE_RATIO);
    return values.isSet(BUSY_GARBAGE_RATIO) ? ratio : Math.max(ratio, garbageRatio());
  }

  /** Returns whether compaction runs automatically in the background. */
  public boolean compactInBackground() {
    return values.get(COMPACT_IN_BACKGROUND);
  }

  /** Returns whether records are appended through a memory mapping where that is safe. */
  public boolean mappedWrites() {
    return values.get(MAPPED_WRITES);
  }

  /** Returns the platform that provides the clock, scheduler, randomness and file system. */
  public Platform platform() {
    return values.get(Setting.PLATFORM);
  }

  /** Returns the listener for events such as syncs, compactions and background failures. */
  public StorageListener listener() {
    return values.get(Setting.LISTENER);
  }

  /**
   * A builder of {@link MmapOptions}. Not thread-safe. Setters throw a {@link KvException} with
   * code INVALID_ARGUMENT if a value is out of range.
   */
  public static final class Builder {
    private final Path directory;
    private OptionValues values = OptionValues.NONE;

    private Builder(Path directory) {
      this.directory = directory;
    }

    /**
     * Sets whether to open an existing store without changing any file, even after a crash. Writes,
     * compactions and checkpoints then fail with UNSUPPORTED. The default is false.
     */
    public Builder readOnly(boolean enabled) {
      return with(Setting.READ_ONLY, enabled);
    }

    /**
     * Sets the segment size, from 4 KiB to 1 GiB. The default is 64 MiB. Smaller segments are
     * compacted sooner; larger ones need fewer memory mappings.
     */
    public Builder segmentBytes(int bytes) {
      return with(SEGMENT_BYTES, bytes);
    }

    /**
     * Sets the memory limit for both indexes, including the temporary copy made by a merge. Allow
     * about 50 bytes per 16-byte key. The minimum is 64 KiB. By default, the engine shares {@link
     * dev.quoin.kv.spi.runtime.ProcessMemory} with the other stores of the process, and takes at
     * most 70% of the maximum heap size. A limit set here replaces both. At the limit, writes of
     * new keys fail with NO_SPACE.
     */
    public Builder indexMemoryBytes(long bytes) {
      return with(INDEX_MEMORY_BYTES, bytes);
    }

    /**
     * Sets the time after a buffered write at which a background sync starts, up to one day. This
     * bounds what a power loss can take. The default is one second, and zero turns it off.
     */
    public Builder syncInterval(Duration interval) {
      return with(Setting.SYNC_INTERVAL, interval);
    }

    /**
     * Sets the fraction of used disk space that may be garbage once writes have paused, from 0.01
     * to 0.9. The default is 0.12.
     */
    public Builder garbageRatio(double ratio) {
      return with(GARBAGE_RATIO, ratio);
    }

    /**
     * Sets the fraction of used disk space that may be garbage under sustained writes, from {@link
     * #garbageRatio} to 0.9. The default is the greater of 0.5 and {@code garbageRatio}. A lower
     * ratio causes more compaction I/O, which competes with writes.
     */
    public Builder busyGarbageRatio(double ratio) {
      return with(BUSY_GARBAGE_RATIO, ratio);
    }

    private <T> Builder with(Setting<T> setting, T value) {
      values = values.with(setting, value);
      return this;
    }

    /**
     * Sets whether compaction runs in the background, which is the default. If false, only {@link
     * MmapEngine#compact} reclaims disk space.
     */
    public Builder compactInBackground(boolean enabled) {
      return with(COMPACT_IN_BACKGROUND, enabled);
    }

    /**
     * Sets whether runs of unsynced writes are appended through a memory mapping, which is the
     * default. That happens only on ext4, XFS and tmpfs under Linux. If false, every write is a
     * system call. The durability and the file format are the same either way.
     */
    public Builder mappedWrites(boolean enabled) {
      return with(MAPPED_WRITES, enabled);
    }

    /** Sets the platform. The default is {@link Platform#system}. */
    public Builder platform(Platform newPlatform) {
      return with(Setting.PLATFORM, newPlatform);
    }

    /** Sets the listener for engine events. The default is {@link StorageListener#logging}. */
    public Builder listener(StorageListener newListener) {
      return with(Setting.LISTENER, newListener);
    }

    /**
     * Builds the options.
     *
     * @throws KvException INVALID_ARGUMENT (NOT_APPLIED) if {@link #busyGarbageRatio} is less than
     *     {@link #garbageRatio}
     */
    public MmapOptions build() {
      MmapOptions options = new MmapOptions(this);
      if (options.busyGarbageRatio() < options.garbageRatio()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "busyGarbageRatio: %s (expected: >= garbageRatio %s)"
                .formatted(options.busyGarbageRatio(), options.garbageRatio()));
      }
      return options;
    }
  }
}
