package dev.quoin.kv.cluster.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a replica on real threads: several callers, a loop thread, and a pool for applying. */
class ReplicaConcurrencyTest {
  private static final int CALLERS = 4;
  private static final int WRITES = 500;

  @TempDir Path directory;

  /** Commits each proposal immediately on the loop, as a single-member group would. */
  private static final class InstantLog implements ReplicaLog, ReplicaListener {
    final List<Bytes> log = new ArrayList<>();
    final AtomicReference<@Nullable Replica> replica = new AtomicReference<>();
    final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    void propose(Bytes payload, PendingEntry entry) {
      int index;
      synchronized (this) {
        log.add(payload);
        index = log.size();
      }
      replica().committed(index, payload, entry);
    }

    CompletableFuture<Long> round() {
      return CompletableFuture.completedFuture(replica().committedIndex());
    }

    private Replica replica() {
      return java.util.Objects.requireNonNull(replica.get());
    }

    @Override
    public synchronized Bytes read(long index) {
      return log.get((int) index - 1);
    }

    @Override
    public void appliedDurably(long index) {}

    @Override
    public void failed(Throwable error) {
      failure.set(error);
    }
  }

  @Test
  void concurrentCallersReadTheirOwnAcknowledgedWrites() throws Exception {
    Platform platform = Platform.system();
    ExecutorService loop = Executors.newSingleThreadExecutor();
    ExecutorService callers = Executors.newFixedThreadPool(CALLERS + 1);
    try (StorageEngine engine = TestEngine.MMAP.open(directory.resolve("e"), platform)) {
      InstantLog instant = new InstantLog();
      Replica replica =
          new Replica(
              KeyspaceStateMachine.open(engine, Durability.BUFFERED),
              new ReplicaParts(
                  instant,
                  instant::propose,
                  instant::round,
                  loop,
                  platform.scheduler()::execute,
                  HistoryBudget.defaults(platform.clock()),
                  new ReplicaMemory(HeapShare.WHOLE, () -> Long.MAX_VALUE),
                  platform,
                  ReplicaOptions.defaults(),
                  instant));
      instant.replica.set(replica);
      AtomicInteger running = new AtomicInteger(CALLERS);
      List<CompletableFuture<Void>> all = new ArrayList<>();
      for (int c = 0; c < CALLERS; c++) {
        String key = "k" + c;
        all.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int i = 0; i < WRITES; i++) {
                    writeAndRead(replica, key, "" + i);
                  }
                  running.decrementAndGet();
                },
                callers));
      }
      all.add(
          CompletableFuture.runAsync(
              () -> {
                while (running.get() > 0) {
                  replica.tick();
                }
              },
              callers));
      CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
      assertThat(instant.failure.get()).isNull();
      assertThat(instant.log.size()).isLessThanOrEqualTo(CALLERS * WRITES);
      CompletableFuture<Applied> closing =
          replica.submit(Submission.of(TestGroup.put("z", "z")), deadline());
      replica.close();
      closing.handle((result, failure) -> true).get(60, TimeUnit.SECONDS);
    } finally {
      callers.shutdownNow();
      loop.shutdown();
    }
  }

  private static long deadline() {
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
  }

  private static void writeAndRead(Replica replica, String key, String value) {
    Applied applied = replica.submit(Submission.of(TestGroup.put(key, value)), deadline()).join();
    assertThat(applied.result()).isInstanceOf(Result.Written.class);
    replica.linearizable(deadline()).join();
    Entry entry = replica.read(machine -> machine.get(1, Bytes.utf8(key)));
    assertThat(entry).isNotNull();
    assertThat(entry.value().toUtf8()).isEqualTo(value);
  }
}
