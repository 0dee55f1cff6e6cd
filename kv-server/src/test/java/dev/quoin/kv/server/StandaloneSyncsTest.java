package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The writes of a standalone node share syncs without a thread for each. */
class StandaloneSyncsTest {
  private static final int WRITES = 500;

  private final AtomicInteger syncs = new AtomicInteger();
  private volatile CompletableFuture<Boolean> disk = CompletableFuture.completedFuture(true);
  private EmbeddedKv kv;
  private StoreService store;
  private RequestService requests;

  @BeforeEach
  void open(@TempDir Path directory) {
    kv =
        EmbeddedKv.open(
            new ForwardingStorageEngine(MmapEngine.open(MmapOptions.at(directory))) {
              @Override
              public void sync() {
                syncs.incrementAndGet();
                if (!disk.join()) {
                  throw new KvException(
                      ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the disk has failed");
                }
                super.sync();
              }
            });
    store = StoreService.open(kv, SessionOptions.defaults(), SessionListener.NONE);
    requests = new StandaloneRequests(store, Map::of, Platform.system());
    kv.keyspace("k").put(utf8("first"), utf8("1"));
    syncs.set(0);
    disk = new CompletableFuture<>();
  }

  @AfterEach
  void close() {
    disk.complete(true);
    store.close();
    kv.close();
  }

  /** Executes writes of every kind on this thread, which must not wait for the disk. */
  private List<CompletableFuture<Response>> write() {
    List<CompletableFuture<Response>> answers = new ArrayList<>();
    for (int i = 0; i < WRITES; i++) {
      Request put = new Request.Put("k", utf8("key" + i), utf8("v"), PutOptions.ALWAYS);
      Request request =
          switch (i % 3) {
            case 0 -> put;
            case 1 -> new Request.Update("k", utf8("first"), new Edit.Increment(1));
            default -> new Request.Transact(List.of(), List.of(put), List.of());
          };
      CompletableFuture<Response> answer = new CompletableFuture<>();
      answers.add(answer);
      requests.execute(
          RequestContext.until(Platform.system().clock().nanos() + Duration.ofMinutes(1).toNanos()),
          request,
          new RequestService.Caller() {
            @Override
            public void answer(Response response) {
              answer.complete(response);
            }

            @Override
            public void fail(Throwable failure) {
              answer.completeExceptionally(failure);
            }
          });
    }
    assertThat(answers).noneMatch(CompletableFuture::isDone);
    return answers;
  }

  @Test
  void writesThatArriveDuringASyncShareTheNext() {
    List<CompletableFuture<Response>> answers = write();
    disk.complete(true);
    answers.forEach(CompletableFuture::join);
    assertThat(syncs).hasValueBetween(1, 2);
  }

  @Test
  void failedSyncLeavesEveryWriteInDoubt() {
    List<CompletableFuture<Response>> answers = write();
    disk.complete(false);
    assertThat(answers)
        .allSatisfy(answer ->
            assertThatThrownBy(answer::join)
                .cause()
                .hasFieldOrPropertyWithValue("outcome", Outcome.IN_DOUBT));
  }
}
