package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.internal.TrackedEngine;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sessions of a standalone node stay within their share of the memory budget. */
@Tag("extended")
class SessionMemoryTest {
  private static final Request JOB =
      new Request.Transact(
          List.of(),
          List.of(
              new Request.Update("k", utf8("runs"), new Edit.Increment(1)),
              new Request.Get("k", utf8("prices"), ReadOptions.DEFAULT)),
          List.of());

  @TempDir Path directory;

  @Test
  void largeResultIsOnlyInItsRecordAndStillAnswersARetry() {
    TrackedEngine engine = new TrackedEngine(Stores.engine(directory));
    int first;
    try (ServedStore store = new ServedStore(engine)) {
      store.kv.keyspace("k").put(utf8("prices"), Bytes.copyOf(new byte[250_000]));
      store.openSession();
      first = store.executeInSession(1, 0, JOB).hashCode();

      assertThat(engine.held()).isZero();
      assertThat(store.executeInSession(1, 0, JOB).hashCode()).isEqualTo(first);
    }
    try (ServedStore store = new ServedStore(Stores.engine(directory))) {
      assertThat(store.executeInSession(1, 0, JOB).hashCode()).isEqualTo(first);
      assertThat(store.value("runs")).isEqualTo("1");
    }
  }

  @Test
  void leastRecentlyUsedSessionsEndWhenAllUseAQuarterOfTheBudget() {
    VirtualTime time = new VirtualTime(1);
    Platform platform = Platform.system().withClock(time).withScheduler(time);
    long limit = ProcessMemory.limitBytes();
    ProcessMemory.setLimitBytes(1 << 20);
    try (ServedStore store =
        new ServedStore(
            Stores.engine(directory), platform, SessionOptions.defaults(), SessionListener.NONE)) {
      store.openSession();
      for (int client = 1; client <= 2_000; client++) {
        store.execute(new Request.OpenSession(client));
        store.executeInSession(client, client - 1, ServedStore.put("a", "" + client));
        time.advance(Duration.ofMillis(1));
      }

      assertThat(store.service.sessions()).isBetween(300, 512);
      assertThat(store.value("a")).isEqualTo("2000");
    } finally {
      ProcessMemory.setLimitBytes(limit);
    }
  }
}
