package dev.quoin.kv.simulation.search;

import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.internal.SkippingTime;
import dev.quoin.kv.tck.search.Stack;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A store in a directory, on a clock that the program controls to the millisecond. */
abstract class LocalStack implements Stack {
  /** Long enough for a busy machine, and for the time that a step skips. */
  static final Duration TIMEOUT = Duration.ofHours(1);

  final SkippingTime time = new SkippingTime();
  final NodeStorage storage;
  private final Path root;
  private int restores;

  LocalStack(StorageEngineFactory engine, Path parent) {
    this.storage = new NodeStorage(time.platform(), new MmapLogFactory(), engine, Map.of());
    try {
      this.root = Files.createTempDirectory(parent, engine.name());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Opens the store in {@link #data}. */
  abstract void start();

  abstract void stop();

  abstract void backUp(Backups backups);

  final Path data() {
    return root.resolve("data-" + restores);
  }

  @Override
  public final long nowMillis() {
    return time.peekMillis();
  }

  @Override
  public final void tickUntil(long millis) {
    time.tickUntil(millis);
  }

  @Override
  public final long clockToleranceMillis() {
    return 0;
  }

  @Override
  public final void advance(Duration period) {
    time.advance(period);
  }

  @Override
  public final void idle() {
    time.skip(Duration.ofMillis(500));
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
  }

  @Override
  public final void reopen() {
    stop();
    advance(Duration.ofMillis(1));
    start();
  }

  @Override
  public final void restore() {
    try (Backups backups = Backups.open(root.resolve("backups-" + restores))) {
      backUp(backups);
      stop();
      restores++;
      try (NewDirectory restored = new NewDirectory(Platform.system().files(), data())) {
        restored.fill(backups.latest(), List.of(), storage);
        restored.keep();
      }
    }
    advance(Duration.ofMillis(1));
    start();
  }

  @Override
  public final void close() {
    stop();
    time.close();
    // A long search would otherwise fill the disk.
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
