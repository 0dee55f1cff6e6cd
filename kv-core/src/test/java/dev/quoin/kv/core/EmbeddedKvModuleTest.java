package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.AbstractModule;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Stage;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedKvModuleTest {
  @TempDir Path directory;

  private final class EngineModule extends AbstractModule {
    @Override
    protected void configure() {
      bind(StorageEngine.class).toProvider(() -> Stores.engine(directory.resolve("e")));
    }
  }

  @Test
  void guiceModuleOpensOneStoreLazilyAndCloseReleasesItsEngine() {
    for (int round = 0; round < 2; round++) {
      Injector injector =
          Guice.createInjector(Stage.PRODUCTION, new EngineModule(), new EmbeddedKvModule());
      assertThat(Files.exists(directory.resolve("e"))).isEqualTo(round > 0);
      try (Kv kv = injector.getInstance(Kv.class)) {
        assertThat(injector.getInstance(EmbeddedKv.class)).isSameAs(kv);
        assertThat(kv.keyspace("users").putIfAbsent(utf8("a"), utf8("1")).isPresent())
            .isEqualTo(round == 0);
      }
    }
  }

  @Test
  void guiceModulePassesItsOptionsToTheStore() {
    EmbeddedOptions options = EmbeddedOptions.defaults().timeout(Duration.ofSeconds(3));
    try (Kv kv =
        Guice.createInjector(new EngineModule(), new EmbeddedKvModule(options))
            .getInstance(Kv.class)) {
      assertThat(kv.keyspace("users").timeout()).isEqualTo(Duration.ofSeconds(3));
    }
  }
}
