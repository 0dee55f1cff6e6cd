package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GroupSyncTest {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong durable = new AtomicLong();
  private final AtomicInteger syncs = new AtomicInteger();

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  @Test
  void groupCommitReturnsToEachWriterOnlyAfterItsWriteIsDurable() throws Exception {
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              long reached = written.get();
              syncs.incrementAndGet();
              durable.set(reached);
              return reached;
            },
            0);
    List<Future<?>> writers = new ArrayList<>();
    int each = 500;
    for (int i = 0; i < 16; i++) {
      writers.add(
          threads.submit(() -> {
            for (int n = 0; n < each; n++) {
              long position = written.incrementAndGet();
              group.syncTo(position);
              assertThat(durable.get()).isGreaterThanOrEqualTo(position);
            }
          }));
    }
    for (Future<?> writer : writers) {
      writer.get(50, TimeUnit.SECONDS);
    }
    assertThat(group.synced()).isEqualTo(16L * each);
    assertThat(syncs.get()).isLessThanOrEqualTo(16 * each);
  }

  @Test
  void groupCommitServesAllWritersThatArriveDuringAnFsyncWithOneMoreFsync() throws Exception {
    CountDownLatch syncStarted = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              long reached = written.get();
              if (syncs.incrementAndGet() == 1) {
                syncStarted.countDown();
                await(release);
              }
              return reached;
            },
            0);
    Future<?> leader = threads.submit(() -> group.syncTo(written.incrementAndGet()));
    syncStarted.await();
    List<Future<?>> rest = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      long position = written.incrementAndGet();
      rest.add(threads.submit(() -> group.syncTo(position)));
    }
    assertThat(leader.isDone()).isFalse();
    release.countDown();
    leader.get();
    for (Future<?> one : rest) {
      one.get();
    }
    assertThat(syncs.get()).isEqualTo(2);
  }

  @Test
  void failedFsyncFailsWaitingAndLaterWritersWithAnUnknownOutcome() throws Exception {
    CountDownLatch syncStarted = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              syncs.incrementAndGet();
              syncStarted.countDown();
              await(release);
              throw KvException.notApplied(ErrorCode.IO_ERROR, "the device is gone");
            },
            0);
    List<Future<?>> all = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      long position = written.incrementAndGet();
      all.add(threads.submit(() -> group.syncTo(position)));
    }
    syncStarted.await();
    release.countDown();
    for (Future<?> one : all) {
      assertThatThrownBy(one::get).cause().satisfies(GroupSyncTest::assertInDoubt);
    }
    assertThatThrownBy(() -> group.syncTo(written.incrementAndGet()))
        .satisfies(GroupSyncTest::assertInDoubt);
    assertThat(syncs.get()).as("a failed sync is not retried").isEqualTo(1);
    assertThat(group.synced()).isZero();
  }

  @Test
  void runtimeExceptionDuringFsyncBecomesAnInternalErrorWithAnUnknownOutcome() {
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              throw new IllegalStateException("boom");
            },
            0);
    assertThatThrownBy(() -> group.syncTo(1))
        .isInstanceOfSatisfying(
            KvException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.INTERNAL);
              assertThat(e.outcome()).isEqualTo(Outcome.IN_DOUBT);
            })
        .hasMessageContaining("boom");
  }

  @Test
  void interruptedWriterWaitsForItsSyncAndKeepsItsInterruptFlag() throws Exception {
    CountDownLatch syncStarted = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              long reached = written.get();
              syncStarted.countDown();
              await(release);
              return reached;
            },
            0);
    Future<?> leader = threads.submit(() -> group.syncTo(written.incrementAndGet()));
    syncStarted.await();
    long position = written.incrementAndGet();
    Future<Boolean> interrupted =
        threads.submit(() -> {
          Thread.currentThread().interrupt();
          group.syncTo(position);
          return Thread.interrupted();
        });
    release.countDown();
    leader.get();
    assertThat(interrupted.get()).isTrue();
    assertThat(group.synced()).isEqualTo(position);
  }

  private static void onVirtualThread(Runnable task) {
    CompletableFuture.runAsync(task, Thread::startVirtualThread).join();
  }

  @Test
  void virtualThreadsLeaveTheirCarriersDuringASlowSyncAndShareTheNext() throws Exception {
    CountDownLatch syncStarted = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    List<Boolean> onVirtualThread = new CopyOnWriteArrayList<>();
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              long reached = written.get();
              onVirtualThread.add(Thread.currentThread().isVirtual());
              syncStarted.countDown();
              await(release);
              return reached;
            },
            0);
    Runnable write = () -> group.syncTo(written.incrementAndGet());
    List<Thread> writers = new ArrayList<>(List.of(Thread.startVirtualThread(write)));
    syncStarted.await();
    for (int i = 0; i < 1_000; i++) {
      writers.add(Thread.startVirtualThread(write));
    }
    while (!writers.stream().allMatch(it -> it.getState() == Thread.State.TIMED_WAITING)) {
      Thread.sleep(1);
    }

    release.countDown();
    for (Thread writer : writers) {
      writer.join();
    }

    assertThat(group.synced()).isEqualTo(1_001);
    assertThat(onVirtualThread).containsExactly(false, false);
  }

  /** Returns how many of its syncs a lone virtual thread performs itself. */
  private int ownSyncs(int writes, Duration eachTakes) {
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              syncs.addAndGet(Thread.currentThread().isVirtual() ? 1 : 0);
              long end = System.nanoTime() + eachTakes.toNanos();
              while (end - System.nanoTime() > 0) {
                LockSupport.parkNanos(end - System.nanoTime());
              }
              return written.get();
            },
            0);
    onVirtualThread(() -> {
      for (int i = 0; i < writes; i++) {
        group.syncTo(written.incrementAndGet());
      }
    });
    return syncs.get();
  }

  @Test
  void loneVirtualThreadPerformsMostQuickSyncsItselfButLooksForCompany() {
    assertThat(ownSyncs(10_000, Duration.ZERO)).isBetween(5_000, 9_950);
  }

  @Test
  void loneVirtualThreadPerformsNoSlowSyncItself() {
    assertThat(ownSyncs(5, Duration.ofMillis(3))).isZero();
  }

  @Test
  void failureOfABackgroundSyncReachesTheVirtualThread() {
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              throw KvException.notApplied(ErrorCode.IO_ERROR, "the device is gone");
            },
            0);

    onVirtualThread(
        () -> assertThatThrownBy(() -> group.syncTo(1)).satisfies(GroupSyncTest::assertInDoubt));
  }

  @Test
  void lackOfMemoryReachesTheVirtualThreadAndLeavesTheDeviceUsable() {
    GroupSync group =
        new GroupSync(
            written::get,
            waiting -> {
              if (written.get() == 0) {
                throw new OutOfMemoryError("test");
              }
              return written.get();
            },
            0);

    onVirtualThread(() -> {
      assertThatThrownBy(() -> group.syncTo(1)).isInstanceOf(OutOfMemoryError.class);
      group.syncTo(written.incrementAndGet());
    });

    assertThat(group.synced()).isEqualTo(1);
  }

  private static void assertInDoubt(Throwable e) {
    assertThat(e)
        .isInstanceOfSatisfying(
            KvException.class,
            failure -> {
              assertThat(failure.code()).isEqualTo(ErrorCode.IO_ERROR);
              assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
            })
        .hasMessageContaining("the device is gone");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
