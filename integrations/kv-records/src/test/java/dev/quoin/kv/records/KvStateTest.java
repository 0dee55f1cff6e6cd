package dev.quoin.kv.records;

import static dev.quoin.kv.records.Order.REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state that the record stores of a {@code Kv} share does not keep that {@code Kv} alive. */
class KvStateTest {
  private static Table<Long, Order> orders(Kv kv) {
    return RecordStore.of(kv, "shop").table("orders", Long.class, Order.CODEC, REFERENCE);
  }

  /** Fills every collection of the state. */
  private static WeakReference<Kv> use(Kv kv) {
    orders(kv).insert(1L, Order.of("ann", "a"));
    orders(kv).dropIndex("reference", 1);
    Table<Long, Order> orders = orders(kv);
    orders.insert(2L, Order.of("bob", "b"));

    KvState state = KvState.of(kv);
    assertThat(state.lists.get("shop", orders.layout.listKey)).isNotNull();
    assertThat(state.checkedKeyspaces).containsExactly("shop");
    assertThat(state.reportedIndexes).hasSize(1);
    return new WeakReference<>(kv);
  }

  private static WeakReference<Kv> useAndClose(Path directory) {
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      return use(kv);
    }
  }

  private static void awaitCollection(WeakReference<Kv> unused) throws Exception {
    Awaits.until(
        "the store to be collected",
        () -> {
          System.gc();
          return unused.get() == null;
        });
  }

  @Test
  void closedStoreIsCollected(@TempDir Path directory) throws Exception {
    awaitCollection(useAndClose(directory));
  }

  @Test
  void unreferencedWrapperOfAnOpenStoreIsCollected(@TestKv Kv kv) throws Exception {
    awaitCollection(use(Intercepted.beforeEachCommit(kv, request -> {})));
  }
}
