package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.aging.AgingRun;
import dev.quoin.kv.tck.aging.ChildStore;
import dev.quoin.kv.tck.aging.Footprint;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that an embedded store can run for years inside an application: its cost follows its live
 * data, and it survives the application's {@link Error}s.
 *
 * <pre>{@code
 * class MyAgingTest extends AgingTck {
 *   @Override protected Kv open(Path directory, Platform platform) {
 *     return EmbeddedKv.open(
 *         MyEngine.open(directory, platform), EmbeddedOptions.defaults().platform(platform));
 *   }
 * }
 * }</pre>
 *
 * <p>The kit also instantiates the subclass in child JVMs, so it needs a constructor without
 * parameters. {@code -Dquoin.aging.steps} lengthens the workload, and {@code -Dquoin.heap.rounds}
 * sets how often the heap is exhausted.
 */
public abstract class AgingTck {
  /** A small heap whose usage is exact, and no GC warnings on standard output. */
  private static final List<String> CHILD_FLAGS =
      List.of(
          "-Xmx32m",
          "-XX:SurvivorRatio=100",
          "-XX:MarkSweepDeadRatio=0",
          "-XX:-UseTLAB",
          "-Xlog:disable");

  private static final int SHORT_RUNS = 90;

  /** Constructor for subclasses. */
  protected AgingTck() {}

  /**
   * Opens or creates a store. Both the store and its engine must use {@code platform}, whose
   * scheduler may run tasks only between calls. Configure segments or write buffers of 32 to 64
   * KiB, so that a short run causes many compactions.
   */
  protected abstract Kv open(Path directory, Platform platform);

  /** Drops a keyspace of a store that {@link #open} returned. */
  protected void dropKeyspace(Kv kv, String name) {
    kv.dropKeyspace(name);
  }

  /** Returns by how much disk usage may rise after the first three rounds. By default, 512 KiB. */
  protected long diskToleranceBytes() {
    return 512 << 10;
  }

  /**
   * Returns whether an idle store gives the space of deleted entries back to the file system. By
   * default it does not, and only has to reuse that space.
   */
  protected boolean shrinksItsFiles() {
    return false;
  }

  @Test
  void resourceUsageOfAStoreStaysBoundedUnderALongWorkload(
      @TempDir(factory = MemoryDirectories.class) Path directory) throws Exception {
    Footprint tolerance = new Footprint(diskToleranceBytes(), 256 << 10, 256 << 10, 16, 4, 16);
    AgingRun run =
        new AgingRun(
            Long.getLong("quoin.aging.steps", 10_000), AgingRun.DEFAULT_CRASHES, tolerance);
    List<String> command = command(AgingChild.class, directory.resolve("store"));
    try (ChildStore store = new ChildStore(command, directory.resolve("stderr"))) {
      assertThat(run.run(store, System.out::println)).as("violations").isEmpty();
    }
  }

  @Test
  void diskUsageLevelsOffWhenEveryRunEndsBeforeAnyBackgroundTask(
      @TempDir(factory = MemoryDirectories.class) Path directory) throws IOException {
    Random random = new Random(1);
    PutOptions expiring = PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(1));
    long early = 0;
    for (int run = 0; run < SHORT_RUNS; run++) {
      VirtualTime time = new VirtualTime(run);
      time.advance(Duration.ofDays(20_000).plusHours(run));
      try (Kv kv = open(directory, time.platform())) {
        for (int i = 0; i < 16; i++) {
          kv.keyspace("overwritten").put(Bytes.utf8("key-" + i), noise(random));
          kv.keyspace("expiring").put(Bytes.utf8(run + "-" + i), noise(random), expiring);
        }
      }
      if (run < SHORT_RUNS / 3) {
        early = Math.max(early, fileBytes(directory));
      }
    }
    assertThat(fileBytes(directory)).isLessThanOrEqualTo(early + diskToleranceBytes());
  }

  @Test
  void idleStoreReclaimsTheSpaceOfDeletedEntries(
      @TempDir(factory = MemoryDirectories.class) Path directory) throws Exception {
    Random random = new Random(1);
    VirtualTime time = new VirtualTime(1);
    int entries = (int) (6 * diskToleranceBytes() / 1024);
    try (Kv kv = open(directory, time.platform())) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(Bytes.utf8("kept"), noise(random));
      long empty = fileBytes(directory);
      for (int i = 0; i < entries; i++) {
        keyspace.put(Bytes.utf8("first-" + i), noise(random));
      }
      long full = fileBytes(directory);
      for (int i = 0; i < entries; i++) {
        keyspace.delete(Bytes.utf8("first-" + i));
      }
      if (!shrinksItsFiles()) {
        time.advance(Duration.ofSeconds(10));
        for (int i = 0; i < entries; i++) {
          keyspace.put(Bytes.utf8("second-" + i), noise(random));
        }
      }
      long limit = (shrinksItsFiles() ? empty : full) + diskToleranceBytes();
      Awaits.until(
          "files of at most " + limit + " bytes",
          () -> {
            time.advance(Duration.ofSeconds(1));
            return fileBytes(directory) <= limit;
          });
    }
  }

  /** Returns 1 KiB that does not compress. */
  private static Bytes noise(Random random) {
    byte[] value = new byte[1 << 10];
    random.nextBytes(value);
    return Bytes.copyOf(value);
  }

  /** A file that the store deletes meanwhile counts as empty. */
  private static long fileBytes(Path directory) throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        bytes += Files.isDirectory(file) ? fileBytes(file) : file.toFile().length();
      }
    }
    return bytes;
  }

  @Test
  void storeStaysConsistentWhenAJvmErrorIsInjectedIntoAnyCallToThePlatformLayer(
      @TempDir(factory = MemoryDirectories.class) Path directory) throws Exception {
    new ErrorTrials(this, Seeds.next("injected errors")).run(directory);
  }

  @Test
  void storeKeepsAcknowledgedBatchesAfterTheHeapIsBrieflyExhausted(
      @TempDir(factory = MemoryDirectories.class) Path directory) {
    Path store = directory.resolve("store");
    int rounds = Seeds.rounds("quoin.heap.rounds", 2);
    BatchLedger ledger;
    try (ChildJvm child =
        ChildJvm.start(
            command(FullHeapChild.class, store), directory.resolve("stderr"), 200L * rounds)) {
      child.send(Seeds.next("heap exhaustion") + " " + rounds);
      ledger = BatchLedger.parse(child.receive());
    }
    try (Kv kv = open(store, Platform.system())) {
      ledger.check(kv);
    }
  }

  private List<String> command(Class<?> main, Path store) {
    return ChildJvm.command(CHILD_FLAGS, main, List.of(getClass().getName(), store.toString()));
  }

  static AgingTck instantiate(String subclass) throws ReflectiveOperationException {
    Constructor<? extends AgingTck> constructor =
        Class.forName(subclass).asSubclass(AgingTck.class).getDeclaredConstructor();
    constructor.setAccessible(true);
    return constructor.newInstance();
  }
}
