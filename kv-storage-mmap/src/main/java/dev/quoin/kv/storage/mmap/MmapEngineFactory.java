package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.internal.engine.OpenedEngines;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.index.IndexBudget;
import dev.quoin.kv.storage.mmap.segment.IoErrors;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.SalvagedFiles;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Consumer;

/**
 * Opens a {@link MmapEngine} from string settings. The settings are {@code read-only}, {@code
 * segment-bytes}, {@code index-memory-bytes}, {@code sync-interval-millis}, {@code garbage-ratio},
 * {@code busy-garbage-ratio}, {@code compact-in-background} and {@code mapped-writes}; each
 * corresponds to a method of {@link MmapOptions.Builder}.
 *
 * <p>The engines that one factory opens on the same scheduler take turns at background compaction.
 */
public final class MmapEngineFactory implements StorageEngineFactory {
  /** The values are weak too, because they refer to their keys. The engines keep them alive. */
  private final Map<Scheduler, WeakReference<CompactionQueue>> queues = new WeakHashMap<>();

  private final MmapOptions base;
  private final boolean hasDirectory;

  /** Creates a factory with the default options. Also called by {@link java.util.ServiceLoader}. */
  public MmapEngineFactory() {
    this.base = MmapOptions.at(Path.of(""));
    this.hasDirectory = false;
  }

  /**
   * Creates a factory whose engines have these options, each in the directory that it is opened in.
   * A setting may not contradict an option that was set.
   */
  public MmapEngineFactory(MmapOptions options) {
    this.base = options;
    this.hasDirectory = true;
  }

  @Override
  public Optional<Path> defaultDirectory() {
    return hasDirectory ? Optional.of(base.directory()) : Optional.empty();
  }

  @Override
  public String name() {
    return MmapEngine.NAME;
  }

  @Override
  public boolean holdsLongKeys() {
    return Limits.ALL.holdsLongKeys();
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    MmapOptions options = base.forNode(directory, platform, listener, settings).build();
    return OpenedEngines.opened(listener, MmapEngine.open(options, queue(platform.scheduler())));
  }

  @Override
  public StorageEngine openDamaged(
      Path directory, Platform platform, Map<String, String> settings, Consumer<Damage> findings) {
    MmapOptions.Builder options =
        MmapOptions.at(directory).forNode(directory, platform, StorageListener.logging(), settings);
    try {
      return EngineOpener.open(
          options.readOnly(true).build(),
          queue(platform.scheduler()),
          EngineDirectory.openDamaged(platform.files(), directory, this, Manifest.FORMAT, findings),
          findings);
    } catch (OutOfMemoryError e) {
      throw IndexBudget.noHeap(directory, e);
    }
  }

  @Override
  public boolean recognizes(FileStore files, Path directory) {
    try {
      return files.exists(directory) && !SalvagedFiles.segmentIds(files, directory).isEmpty();
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot list " + directory, e);
    }
  }

  private synchronized CompactionQueue queue(Scheduler scheduler) {
    WeakReference<CompactionQueue> known = queues.get(scheduler);
    CompactionQueue queue = known == null ? null : known.get();
    if (queue == null) {
      queue = new CompactionQueue(scheduler);
      queues.put(scheduler, new WeakReference<>(queue));
    }
    return queue;
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    var _ = base.forNode(Path.of(""), Platform.system(), StorageListener.NONE, settings).build();
  }
}
