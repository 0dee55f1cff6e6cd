package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every call on an interrupted thread either succeeds or fails with CANCELLED. */
class InterruptedCallsTest {
  private static final int THREADS = 16;
  private static final int ROUNDS = 50;

  @TempDir Path directory;

  @Test
  void writesOnInterruptedPlatformThreadsSucceedOrAreCancelled() throws Exception {
    assertAllCallsReturn(task -> new Thread(task).start());
  }

  @Test
  void writesOnInterruptedVirtualThreadsSucceedOrAreCancelled() throws Exception {
    assertAllCallsReturn(Thread::startVirtualThread);
  }

  private void assertAllCallsReturn(Executor threads) throws Exception {
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    try (Kv kv = EmbeddedKv.open(Stores.engine(directory))) {
      Keyspace keyspace = kv.keyspace("k").withTimeout(Duration.ofSeconds(20));
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int thread = 0; thread < THREADS; thread++) {
        writers.add(
            CompletableFuture.runAsync(() -> writeInterrupted(keyspace, failures), threads));
      }
      for (CompletableFuture<Void> writer : writers) {
        writer.get(20, TimeUnit.SECONDS);
      }
      keyspace.put(utf8("a"), utf8("not interrupted"));
    }
    assertThat(failures)
        .allSatisfy(failure -> {
          assertThat(((KvException) failure).code()).isEqualTo(ErrorCode.CANCELLED);
          assertThat(failure).hasMessageContaining("interrupted");
        });
  }

  private static void writeInterrupted(Keyspace keyspace, List<Throwable> failures) {
    Thread.currentThread().interrupt();
    for (int round = 0; round < ROUNDS; round++) {
      List<Runnable> calls =
          List.of(
              () -> keyspace.put(utf8("a"), utf8("1")),
              () -> keyspace.batch(Batch.builder().put(utf8("a"), utf8("2")).build()),
              () -> keyspace.delete(utf8("a")),
              () -> keyspace.deleteRange(KeyRange.all()));
      for (Runnable call : calls) {
        try {
          call.run();
        } catch (KvException e) {
          failures.add(e);
        }
      }
    }
  }

  @Test
  void interruptInOneAsyncCallbackDoesNotLeakIntoTheNext() {
    EmbeddedOptions options = EmbeddedOptions.defaults().async(1, 100);
    try (Kv kv = EmbeddedKv.open(Stores.engine(directory), options)) {
      Keyspace keyspace = kv.keyspace("k");
      List<CompletableFuture<Boolean>> seen = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        seen.add(
            keyspace
                .async()
                .get(utf8("a"))
                .thenApply(found -> {
                  boolean interrupted =
                      Thread.currentThread().getName().startsWith("quoin")
                          && Thread.currentThread().isInterrupted();
                  if (Thread.currentThread().getName().startsWith("quoin")) {
                    Thread.currentThread().interrupt();
                  }
                  return interrupted;
                }));
      }
      assertThat(seen).allSatisfy(one -> assertThat(one.join()).isFalse());
    }
  }
}
