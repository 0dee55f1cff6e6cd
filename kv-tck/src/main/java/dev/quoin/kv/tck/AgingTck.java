package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.aging.AgingRun;
import dev.quoin.kv.tck.aging.ChildStore;
import dev.quoin.kv.tck.aging.Footprint;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.List;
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
 *
 *   @Override protected void dropKeyspace(Kv kv, String name) {
 *     ((EmbeddedKv) kv).dropKeyspace(name);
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

  /** Constructor for subclasses. */
  protected AgingTck() {}

  /**
   * Opens or creates a store. Both the store and its engine must use {@code platform}, whose
   * scheduler may run tasks only between calls. Configure segments or write buffers of 32 to 64
   * KiB, so that a short run causes many compactions.
   */
  protected abstract Kv open(Path directory, Platform platform);

  /** Drops a keyspace of a store that {@link #open} returned. */
  protected abstract void dropKeyspace(Kv kv, String name);

  /** Returns by how much disk usage may rise after the first three rounds. By default, 512 KiB. */
  protected long diskToleranceBytes() {
    return 512 << 10;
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
