package dev.quoin.kv.tck.internal;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the periodic sync of an engine that has the setting {@code sync-interval-millis}. */
public abstract class BackgroundSyncSuite {
  @TempDir Path dir;

  /** Returns the factory of the engine under test. */
  protected abstract StorageEngineFactory factory();

  @Test
  void engineSyncsBufferedWritesOnceAfterTheSyncIntervalAndThenStopsItsTimer() {
    VirtualTime time = new VirtualTime(1);
    AtomicInteger syncs = new AtomicInteger();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void synced(long nanos, long writes) {
            syncs.incrementAndGet();
          }
        };
    try (StorageEngine engine =
        factory()
            .open(
                dir,
                Platform.system().withScheduler(time),
                listener,
                Map.of("sync-interval-millis", "200"))) {
      Table table = engine.table("t");
      syncs.set(0);
      engine.put(table, utf8("a"), utf8("1"), Durability.BUFFERED);
      time.advance(Duration.ofMillis(199));
      engine.put(table, utf8("b"), utf8("2"), Durability.BUFFERED);
      assertThat(syncs).hasValue(0);
      time.advance(Duration.ofMillis(1));
      assertThat(syncs).hasValue(1);
      time.advance(Duration.ofHours(1));
      assertThat(syncs).hasValue(1);
      assertThat(time.waiting()).isZero();

      engine.markAsReplica();
      engine.delete(table, utf8("a"), Durability.BUFFERED);
      time.advance(Duration.ofHours(1));
      assertThat(syncs).hasValue(1);
      assertThat(time.waiting()).isZero();
    }
  }
}
