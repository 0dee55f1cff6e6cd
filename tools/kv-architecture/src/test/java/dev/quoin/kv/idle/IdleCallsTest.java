package dev.quoin.kv.idle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

@ParameterizedClass(name = "through a client: {0}, and a wrapper: {1}")
@CsvSource({"false, false", "true, false", "false, true", "true, true"})
@Tag("extended")
class IdleCallsTest {
  private final boolean usesClient;
  private final boolean isWrapped;
  private StallingEngine engine;
  private EmbeddedKv store;
  private Layers layers;

  IdleCallsTest(boolean usesClient, boolean isWrapped) {
    this.isWrapped = isWrapped;
    this.usesClient = usesClient;
  }

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = new StallingEngine(MmapEngine.open(MmapOptions.builder(directory).build()));
    store = EmbeddedKv.open(engine);
    layers = new Layers(store, usesClient, isWrapped);
  }

  @AfterEach
  void close() {
    engine.resume();
    layers.close();
    store.close();
  }

  private static <T> CompletableFuture<T> start(Supplier<T> call) {
    return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
  }

  /** Returns once the change is in the engine, and waits for a disk that does not respond. */
  private CompletableFuture<?> startChange(Change change, String id) throws Exception {
    change.prepare.accept(layers, id);
    engine.stall();
    int before = engine.syncs.get();
    CompletableFuture<?> made =
        start(() -> {
          change.make.accept(layers, id);
          return true;
        });
    Awaits.until("the change to sync", () -> engine.syncs.get() > before);
    return made;
  }

  @Test
  void callWaitsForTheWriteThatItReveals() throws Exception {
    List<IdleCall> early = new ArrayList<>();
    for (IdleCall idle : IdleCall.values()) {
      String id = idle.name();
      CompletableFuture<?> made = startChange(idle.change, id);

      CompletableFuture<Boolean> answer = start(() -> idle.call.test(layers, id));
      // A waiting call shows nothing, so it gets the time of many requests to answer too early.
      for (int i = 0; i < 30; i++) {
        assertThat(layers.redis("GET absent")).isEqualTo("$-1");
      }
      if (answer.isDone()) {
        early.add(idle);
      }

      engine.resume();
      made.join();
      assertThat(answer.join()).as("%s finds nothing to do", idle).isTrue();
    }
    assertThat(early).as("calls that answered before the sync").isEmpty();
  }

  @Test
  void callOnAQuietStoreCausesNoSync() {
    for (IdleCall idle : IdleCall.values()) {
      idle.change.prepare.accept(layers, idle.name());
      idle.change.make.accept(layers, idle.name());
      int before = engine.syncs.get();

      assertThat(idle.call.test(layers, idle.name())).as("%s", idle).isTrue();

      // A client first guesses that the job is new, and a node records the result of that write.
      int expected = usesClient && idle == IdleCall.QUEUE_ADD_IF_ABSENT ? 1 : 0;
      assertThat(engine.syncs.get() - before).as("syncs of %s", idle).isEqualTo(expected);
    }
  }

  @Test
  void hitsOfCachesDoNotWaitForTheDisk() throws Exception {
    layers.cache.put("key", "v");
    CompletableFuture<?> made = startChange(Change.MAPPING_ADDED, "key");

    assertThat(layers.map().computeIfAbsent("key", key -> "w")).isEqualTo("v");
    assertThat(layers.map().get("key")).isEqualTo("v");
    assertThat(layers.cache.get("key")).isEqualTo("v");
    assertThat(made).isNotDone();
  }

  @Test
  void callThatGoesOnToWriteDoesNotWaitBeforeItsWrite() throws Exception {
    layers.table.put("row", "1");
    layers.redis("SET other v");
    engine.stall();

    var first = start(() -> layers.table.update("row", row -> row + "2"));
    Awaits.until("the first update", () -> layers.table.get("row").orElseThrow().equals("12"));
    var second = start(() -> layers.table.update("row", row -> row + "3"));
    Awaits.until("the second update", () -> layers.table.get("row").orElseThrow().equals("123"));
    var set = start(() -> layers.redis("SET from v"));
    Awaits.until("the key", () -> layers.redis("EXISTS from").equals(":1"));
    var renamed = start(() -> layers.redis("RENAME from to"));
    Awaits.until("the rename", () -> layers.redis("EXISTS to").equals(":1"));

    assertThat(List.of(first, second, set, renamed)).noneMatch(CompletableFuture::isDone);
    engine.resume();
    assertThat(second.join()).contains("123");
    assertThat(renamed.join()).isEqualTo("+OK");
  }
}
