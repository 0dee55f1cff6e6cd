package dev.quoin.kv.core;

import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that opens unlimited sessions must not evict those of other clients. */
class ManySessionsTest {
  private static final int LIMIT = 64;

  @TempDir Path directory;

  private ServedStore serve(StorageEngine engine) {
    SessionOptions options = SessionOptions.defaults().limit(LIMIT);
    return new ServedStore(engine, Platform.system(), options, SessionListener.NONE);
  }

  private static void open(ServedStore store, long session, String client) {
    store.service.openSession(new Request.OpenSession(session), client);
  }

  private static Response put(ServedStore store, long session) {
    return store.service.execute(
        store.context().withSession(session, 1, 0), putIfAbsent("k" + session, "1"));
  }

  @Test
  void sessionLimitEvictsFromTheClientWithTheMostSessions() {
    try (ServedStore store = serve(Stores.engine(directory))) {
      open(store, 1, "modest");
      for (long session = 1000; session < 1000 + 10 * LIMIT; session++) {
        open(store, session, "greedy");
        assertThat(store.service.sessions()).isLessThanOrEqualTo(LIMIT);
      }
      open(store, 2, "newcomer");
      assertThat(put(store, 1)).as("the oldest session").isInstanceOf(Response.Written.class);
      assertThat(put(store, 2)).isInstanceOf(Response.Written.class);
      KvException evicted = failureOf(() -> put(store, 1000));
      assertThat(evicted.code()).isEqualTo(ErrorCode.SESSION_EXPIRED);
    }
    try (ServedStore store = serve(Stores.engine(directory))) {
      assertThat(store.service.sessions()).as("after a restart").isLessThanOrEqualTo(LIMIT);
      open(store, 3, "newcomer");
      assertThat(put(store, 3)).isInstanceOf(Response.Written.class);
    }
  }

  /** Evicting the session would lose the result that a retry of the write needs. */
  @Test
  void sessionWithAWriteInFlightIsNotEvicted() throws Exception {
    CountDownLatch writing = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    StorageEngine engine =
        new EngineDecorator(Stores.engine(directory)) {
          @Override
          public void write(WriteBatch batch, Durability durability) {
            if (Thread.currentThread().getName().equals("slow")) {
              writing.countDown();
              await(release);
            }
            super.write(batch, durability);
          }
        };
    try (ServedStore store = serve(engine)) {
      store.execute(ServedStore.put("keyspace", "made"));
      open(store, 1, "one");
      Response[] response = new Response[1];
      Thread slow = new Thread(() -> response[0] = put(store, 1), "slow");
      slow.start();
      writing.await();
      for (long session = 2; session < 3 * LIMIT; session++) {
        open(store, session, "one");
      }
      release.countDown();
      slow.join();
      assertThat(response[0]).isInstanceOf(Response.Written.class);
      assertThat(put(store, 1)).as("a retry").isEqualTo(response[0]);
    }
  }
}
