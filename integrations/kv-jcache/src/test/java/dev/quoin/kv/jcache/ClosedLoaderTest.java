package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ClosedLoaderTest {
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> entered = new CompletableFuture<>();
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();
  private final Integration<Integer, String> integration =
      new Integration<>(
          new MutableConfiguration<Integer, String>().setCacheLoaderFactory(() -> new Loader()));

  /** Its loads end when the test releases them, or when it is closed. */
  private final class Loader implements CacheLoader<Integer, String>, AutoCloseable {
    @Override
    public String load(Integer key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Map<Integer, String> loadAll(Iterable<? extends Integer> keys) {
      entered.complete(true);
      release.join();
      calls.add("loaded");
      return Map.of();
    }

    @Override
    public void close() {
      calls.add("closed");
      release.complete(true);
    }
  }

  @AfterEach
  void releaseLoads() {
    release.complete(true);
  }

  @Test
  void loadThatStartsLateDoesNotCallTheClosedLoader() {
    integration.close();

    assertThatThrownBy(() -> integration.loadAll(List.of(1)))
        .isInstanceOf(CacheLoaderException.class)
        .hasMessageContaining("closed");
    assertThat(calls).containsExactly("closed");
  }

  @Test
  void closeWaitsForARunningLoadButNotForEver() throws InterruptedException {
    Thread load = Thread.ofPlatform().start(() -> integration.loadAll(List.of(1)));
    entered.join();

    long began = System.nanoTime();
    integration.close();

    assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(1_000_000_000L);
    load.join();
    assertThat(calls).containsExactly("closed", "loaded");
  }
}
