package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The writes of a {@link Request.Many} share one sync, and each has its own response. */
class SharedSyncTest {
  private final CrashableFiles disk = new CrashableFiles();
  private final FaultyFiles files = new FaultyFiles(disk);

  private StorageEngine engine() {
    return ReferenceEngine.open(
        Path.of("/store"), Platform.system().withFiles(files), StorageListener.NONE);
  }

  /**
   * Creates the keyspace, revision range and session in advance, so that they cost no sync later.
   */
  private ServedStore open(StorageEngine engine, Durability durability) {
    ServedStore store = new ServedStore(engine, durability);
    store.openSession();
    store.execute(put("first", "1"));
    return store;
  }

  private static Request puts(int count) {
    List<Request> parts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      parts.add(putIfAbsent("k" + i, "v" + i));
    }
    return new Request.Many(parts);
  }

  private static List<Response> parts(Response response) {
    return ((Response.Many) response).responses();
  }

  private long syncs(Runnable work) {
    long before = files.count(FileOperation.SYNC);
    work.run();
    return files.count(FileOperation.SYNC) - before;
  }

  @Test
  void writesOfOneRequestShareOneSyncAndReadsNeedNone() {
    try (ServedStore store = open(engine(), Durability.SYNC)) {
      assertThat(syncs(() -> store.execute(puts(20)))).isEqualTo(1);
      assertThat(syncs(() -> store.executeInSession(1, 0, puts(20)))).isEqualTo(1);
      assertThat(syncs(() -> store.execute(put("one", "1")))).isEqualTo(1);
      Request read = new Request.Get("k", utf8("k1"), ReadOptions.DEFAULT);
      assertThat(syncs(() -> store.execute(new Request.Many(List.of(read, read))))).isZero();
    }
  }

  @Test
  void multiWriteRequestCausesNoFsyncWhenDurabilityIsSetToBuffered() {
    try (ServedStore store = open(engine(), Durability.BUFFERED)) {
      assertThat(syncs(() -> store.execute(puts(20)))).isZero();
    }
  }

  @Test
  void acknowledgedMultiWriteRequestSurvivesPowerLoss() {
    ServedStore store = open(engine(), Durability.SYNC);
    assertThat(parts(store.execute(puts(20)))).hasOnlyElementsOfType(Response.Written.class);
    Platform after = Platform.system().withFiles(disk.afterPowerLoss(1));
    StorageEngine engine = ReferenceEngine.open(Path.of("/store"), after, StorageListener.NONE);
    try (ServedStore again = new ServedStore(engine, Durability.SYNC)) {
      for (int i = 0; i < 20; i++) {
        assertThat(again.value("k" + i)).isEqualTo("v" + i);
      }
    }
  }

  @Test
  void failedFsyncOfAMultiWriteRequestReportsOnlyExecutedWritesAsInDoubt() {
    Request many =
        new Request.Many(
            List.of(
                put("a", "1"),
                put("", "2"),
                putIfAbsent("first", "3"),
                new Request.Get("k", utf8("first"), ReadOptions.DEFAULT),
                delete("first")));
    ServedStore store = open(engine(), Durability.SYNC);
    files.fail(FileOperation.SYNC);
    List<Response> parts = parts(store.executeInSession(1, 0, many));
    for (int written : new int[] {0, 2, 4}) {
      Response.Failed failed = (Response.Failed) parts.get(written);
      assertThat(failed.code()).isEqualTo(ErrorCode.IO_ERROR);
      assertThat(failed.outcome()).isEqualTo(Outcome.IN_DOUBT);
    }
    Response.Failed rejected = (Response.Failed) parts.get(1);
    assertThat(rejected.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(rejected.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(((Response.Found) parts.get(3)).entry().value()).isEqualTo(utf8("1"));
    assertThat(parts(store.executeInSession(1, 0, many)))
        .as("a retry returns the same failures")
        .isEqualTo(expectedOnRetry(parts, parts(store.executeInSession(1, 0, many))));
    try {
      store.close();
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.IO_ERROR);
    }
    files.heal();
    try (ServedStore again = new ServedStore(engine(), Durability.SYNC)) {
      List<Response> known = parts(again.executeInSession(1, 0, many));
      assertThat(known.get(0)).as("the stored result").isInstanceOf(Response.Written.class);
      assertThat(known.get(4)).isEqualTo(new Response.Counted(1));
      assertThat(again.value("first")).isEqualTo("-");
    }
  }

  /** Returns the responses expected of a retry, which executes only the read again. */
  private static List<Response> expectedOnRetry(List<Response> first, List<Response> again) {
    List<Response> expected = new ArrayList<>(first);
    expected.set(3, again.get(3));
    return expected;
  }

  @Test
  void retryIsNotAnsweredUntilTheOriginalWriteIsSynced() throws Exception {
    CountDownLatch syncing = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    AtomicBoolean isSlow = new AtomicBoolean();
    StorageEngine slow =
        new EngineDecorator(engine()) {
          @Override
          public void sync() {
            if (isSlow.get()) {
              syncing.countDown();
              await(released);
            }
            super.sync();
          }
        };
    try (ServedStore store = open(slow, Durability.SYNC)) {
      isSlow.set(true);
      CompletableFuture<Response> first =
          CompletableFuture.supplyAsync(() -> store.executeInSession(1, 0, puts(3)));
      syncing.await();
      assertThat(store.value("k1")).as("applied before the sync ends").isEqualTo("v1");
      RequestContext now = RequestContext.until(System.nanoTime());
      KvException waited =
          failureOf(() ->
              store.service.execute(
                  now.withSession(ServedStore.SESSION, 2, 0), putIfAbsent("k1", "v1")));
      assertThat(waited.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThat(waited.outcome()).isEqualTo(Outcome.IN_DOUBT);
      released.countDown();
      Response written = parts(first.get()).get(1);
      assertThat(store.executeInSession(2, 0, putIfAbsent("k1", "v1"))).isEqualTo(written);
    }
  }
}
