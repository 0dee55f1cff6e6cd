package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Provides a store, a backup directory with fault injection, and an adjustable clock. */
abstract class BackupFixture {
  @TempDir Path directory;

  final FakeClock clock = new FakeClock(Platform.system().clock());
  final AtomicLong readBytes = new AtomicLong();
  final List<String> warnings = new CopyOnWriteArrayList<>();
  final Platform platform =
      Platform.system().withClock(clock).withScheduler(new ShortDelayScheduler());

  /** Runs before each write to the target, with the name of the file. */
  volatile Consumer<String> beforeWrite = name -> {};

  /** Runs before each read from the target, with the name of the file. */
  volatile Consumer<String> beforeRead = name -> {};

  /** Runs before each listing of the target, with the name of the folder. */
  volatile Consumer<String> beforeList = folder -> {};

  EmbeddedKv kv;
  Keyspace users;
  Backups backups;
  private int stores;

  @BeforeEach
  void open() {
    kv = store(engine());
    users = kv.keyspace("users");
    backups = backups();
  }

  @AfterEach
  void close() {
    backups.close();
    kv.close();
  }

  Backups backups() {
    return backups(platform);
  }

  Backups backups(Platform own) {
    return Backups.open(new InterceptingTarget(), own, warnings::add);
  }

  StorageEngine engine() {
    return MmapEngine.open(MmapOptions.at(directory.resolve("store-" + stores++)));
  }

  EmbeddedKv store(StorageEngine engine) {
    return EmbeddedKv.open(
        engine, EmbeddedOptions.defaults().platform(Platform.system().withClock(clock)));
  }

  EmbeddedKv restored(Restore restore) {
    StorageEngine engine = engine();
    try {
      restore.into(engine);
    } catch (KvException e) {
      engine.close();
      throw e;
    }
    return store(engine);
  }

  BackupInfo backUp() {
    return Backup.of(kv).to(backups);
  }

  Archiver archiver() {
    return new Archiver(StoreExport.live(kv), backups.repository(), Duration.ZERO, () -> {});
  }

  /** Returns an instant that is after all earlier writes and before all later ones. */
  Instant moment() {
    Instant now = Instant.ofEpochMilli(clock.wallMillis() + 50);
    clock.shiftWallTime(Duration.ofMillis(100));
    return now;
  }

  void fill(Keyspace keyspace, int count) {
    Map<Bytes, Bytes> entries = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      entries.put(key(i), Bytes.copyOf(new byte[256]));
    }
    keyspace.typed(Codec.bytes(), Codec.bytes()).asMap(Expiry.NEVER).putAll(entries);
  }

  static Bytes key(int number) {
    return utf8("user:" + (10_000_000_000L + number));
  }

  /** Returns all entries with their versions, by keyspace. */
  static Map<String, List<Entry>> content(Kv store) {
    Map<String, List<Entry>> all = new TreeMap<>();
    for (String name : store.keyspaces()) {
      List<Entry> entries = new ArrayList<>();
      new ScanIterator(store.keyspace(name), Scan.all()).forEachRemaining(entries::add);
      all.put(name, entries);
    }
    return all;
  }

  Map<String, List<Entry>> content(Restore restore) {
    try (EmbeddedKv copy = restored(restore)) {
      return content(copy);
    }
  }

  List<Path> files(String folder) {
    return backups.repository().list(folder).keySet().stream()
        .map(directory.resolve("backups").resolve(folder)::resolve)
        .toList();
  }

  static void flip(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[content.length / 2] ^= 1;
    Files.write(file, content);
  }

  static void assertFails(ErrorCode code, String text, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(text);
  }

  /** Shortens the pauses between retries and polls. */
  private static final class ShortDelayScheduler implements Scheduler {
    @Override
    public void execute(Runnable task) {
      Platform.system().scheduler().execute(task);
    }

    @Override
    public Scheduler.Cancellable schedule(Runnable task, Duration delay) {
      return Platform.system()
          .scheduler()
          .schedule(task, Duration.ofMillis(Math.min(5, delay.toMillis())));
    }
  }

  private final class InterceptingTarget implements BackupTarget {
    private final BackupTarget real =
        new DirectoryTarget(platform.files(), directory.resolve("backups"));

    @Override
    public void write(String folder, String name, Bytes content) {
      beforeWrite.accept(name);
      real.write(folder, name, content);
    }

    @Override
    public Bytes read(String folder, String name) {
      beforeRead.accept(name);
      Bytes content = real.read(folder, name);
      readBytes.addAndGet(content == null ? 0 : content.length());
      return content;
    }

    @Override
    public SortedMap<String, Long> list(String folder) {
      beforeList.accept(folder);
      return real.list(folder);
    }

    @Override
    public void delete(String folder, String name) {
      real.delete(folder, name);
    }
  }
}
