package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Samples.key;
import static dev.quoin.kv.tck.Samples.noise;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.PrivateDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The child process of {@link FullDiskTck}, which fills a small private file system. */
final class FullDiskChild {
  /** How the disk becomes full. */
  enum Scenario {
    /** The engine's own writes fill the disk. */
    FILLED_BY_WRITES,
    /** Another file fills the disk while the engine is closed. */
    OPENED_WHEN_FULL
  }

  static final String DONE = "DONE";

  static final long DISK_BYTES = 96 << 20;

  /** The size of an unrelated file on the disk, which is deleted later to free space. */
  private static final long FILLER_BYTES = 40 << 20;

  private static final List<Durability> DURABILITIES = List.of(Durability.values());
  private static final int VALUE_BYTES = 16_000;

  /** Five seconds, or more if the build has raised the timeout of {@link Awaits}. */
  private static final long SOON_NANOS =
      TimeUnit.SECONDS.toNanos(Math.max(5, Awaits.patienceSeconds() / 6));

  private final Path disk;
  private final EngineUnderTest subject;
  private final EngineEvents events = new EngineEvents();
  private final TreeSet<Integer> stored = new TreeSet<>();
  private StorageEngine engine;
  private Table table;
  private int next;

  private FullDiskChild(Path disk, EngineUnderTest subject) {
    this.disk = disk;
    this.subject = subject;
    this.engine = subject.open(disk.resolve("data"), events);
    this.table = engine.table("t");
  }

  /**
   * Takes the scenario, the mount point, the range of rounds (start and exclusive end), and the
   * result of {@link EngineUnderTest#asArguments}.
   */
  public static void main(String[] arguments) throws IOException {
    Path disk = Path.of(arguments[1]);
    EngineUnderTest subject = EngineUnderTest.fromArguments(arguments, 4);
    for (int round = Integer.parseInt(arguments[2]);
        round < Integer.parseInt(arguments[3]);
        round++) {
      run(Scenario.valueOf(arguments[0]), disk, subject, round);
    }
    System.out.println(DONE);
  }

  private static void run(Scenario scenario, Path disk, EngineUnderTest subject, int round)
      throws IOException {
    switch (scenario) {
      case FILLED_BY_WRITES -> {
        // The disk fills up at a different point in each round.
        PrivateDisk.fill(disk.resolve("filler"), FILLER_BYTES + round * 1_234_567L % (16 << 20));
        new FullDiskChild(disk, subject).fillByWrites();
      }
      case OPENED_WHEN_FULL -> new FullDiskChild(disk, subject).openWhenFull();
    }
    try (Stream<Path> files = Files.walk(disk.resolve("data"))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (Files.isRegularFile(file)) {
          Files.write(file, new byte[0]); // a deleted file keeps its blocks while it is mapped
        }
        Files.delete(file);
      }
    }
  }

  private void fillByWrites() throws IOException {
    Table other = engine.table("other");
    engine.put(other, key(1), key(1), Durability.BUFFERED);
    writeUntilRefused();
    assertThat(stored).as("writes before the disk was full").hasSizeGreaterThan(100);
    assertNothingIsLost();
    removeSome();
    engine.dropTable(other);
    engine.sync();
    assertNothingIsLost();
    removeFiller();
    assertWritesResume();
    reopen();
    assertNothingIsLost();
    engine.close();
  }

  private void openWhenFull() throws IOException {
    for (int i = 0; i < 500; i++) {
      put(Durability.BUFFERED);
    }
    engine.close();
    PrivateDisk.fill(disk.resolve("filler"), Long.MAX_VALUE);
    open();
    for (int opening = 0; opening < 3; opening++) {
      assertNothingIsLost();
      removeSome();
      reopen();
    }
    writeUntilRefused();
    assertNothingIsLost();
    removeFiller();
    assertWritesResume();
    engine.close();
  }

  private void open() {
    engine = subject.open(disk.resolve("data"), events);
    table = engine.table("t");
  }

  private void reopen() {
    engine.close();
    open();
  }

  private void put(Durability durability) {
    engine.put(table, key(next), noise(next, VALUE_BYTES), durability);
    stored.add(next++);
  }

  private void writeUntilRefused() {
    for (int refused = 0; refused < 5; ) {
      try {
        put(Durability.BUFFERED);
      } catch (KvException e) {
        assertThat(e.code()).as("%s", e).isEqualTo(ErrorCode.NO_SPACE);
        refused++;
        next++;
      }
    }
  }

  /** Deletes every tenth key, using all durabilities, with and without a batch. */
  private void removeSome() {
    for (int number : stored.stream().filter(each -> each % 10 == 0).toList()) {
      Durability durability = DURABILITIES.get(number / 10 % DURABILITIES.size());
      if (number % 20 == 0) {
        engine.delete(table, key(number), durability);
      } else {
        try (WriteBatch batch = engine.newBatch()) {
          batch.delete(table, key(number));
          engine.write(batch, durability);
        }
      }
      stored.remove(number);
    }
    engine.sync();
  }

  private void assertNothingIsLost() {
    assertThat(events.failures()).as("failures on a full disk").noneMatch(FullDiskChild::isFailure);
    assertThat(Samples.keys(engine, table, ScanRange.all()))
        .containsSubsequence(stored.stream().map(Samples::key).toList());
    try (Snapshot snapshot = engine.snapshot()) {
      for (int number = 0; number < next; number++) {
        Bytes found = engine.get(table, key(number));
        assertThat(snapshot.get(table, key(number))).as("key %s", number).isEqualTo(found);
        if (stored.contains(number)) {
          assertThat(found).as("key %s", number).isEqualTo(noise(number, VALUE_BYTES));
        }
      }
    }
  }

  /** Returns false for failures of background work, which may legitimately run out of space. */
  private static boolean isFailure(String failure) {
    return !failure.startsWith("background");
  }

  private void assertWritesResume() {
    long end = System.nanoTime() + SOON_NANOS;
    for (boolean refused = true; refused; ) {
      try {
        put(Durability.SYNC);
        refused = false;
      } catch (KvException e) {
        assertThat(e.code()).as("%s", e).isEqualTo(ErrorCode.NO_SPACE);
        assertThat(System.nanoTime())
            .as("still failing after freeing space: %s", e)
            .isLessThan(end);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
    }
    for (int i = 0; i < 200; i++) {
      put(Durability.BUFFERED);
    }
    assertNothingIsLost();
  }

  private void removeFiller() throws IOException {
    Files.delete(disk.resolve("filler"));
  }
}
