package dev.quoin.kv.core;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StripedLocksTest {
  private static final long HOUR = Duration.ofHours(1).toNanos();
  private static final int STRIPE = 500;

  private final StripedLocks locks = new StripedLocks(false);
  private final Queue<Object> results = new ConcurrentLinkedQueue<>();

  /** Starts a thread that locks the stripe and records its name, and returns once it waits. */
  private Thread waiter(Thread.Builder kind, Object name) throws Exception {
    Thread thread = kind.start(() -> record(name));
    Awaits.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return thread;
  }

  private void record(Object name) {
    try {
      ReentrantLock lock = locks.lock(STRIPE, HOUR);
      results.add(name);
      lock.unlock();
    } catch (KvException e) {
      results.add(e.code());
    }
  }

  private static void join(List<Thread> threads) throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }

  @Test
  void virtualThreadsAreServedInOrderAndBackgroundWorkDoesNotQueueBehindThem() throws Exception {
    ReentrantLock held = locks.lock(STRIPE, HOUR);
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      threads.add(waiter(Thread.ofVirtual(), i));
    }
    threads.add(waiter(Thread.ofPlatform(), "renewal"));
    assertThat(held.getQueueLength()).isEqualTo(2);
    assertThat(held.hasQueuedThread(threads.getLast())).isTrue();

    held.unlock();
    join(threads);

    assertThat(results).hasSize(6).containsSubsequence(0, 1, 2, 3, 4);
  }

  @Test
  void crowdThatGivesUpNeverEntersTheQueueThatTheJdkSearches() throws Exception {
    ReentrantLock held = locks.lock(STRIPE, HOUR);
    List<Thread> crowd =
        IntStream.range(0, 2_000)
            .mapToObj(i -> Thread.startVirtualThread(() -> record(i)))
            .toList();
    Awaits.until(() -> crowd.stream().allMatch(it -> it.getState() == Thread.State.TIMED_WAITING));
    Thread last = waiter(Thread.ofVirtual(), "last");

    assertThat(held.getQueueLength()).isEqualTo(1);
    CompletableFuture.runAsync(
            () -> assertFails(ErrorCode.DEADLINE_EXCEEDED, () -> locks.lock(STRIPE, 1)),
            Thread::startVirtualThread)
        .join();
    crowd.forEach(Thread::interrupt);
    join(crowd);
    assertThat(results).hasSize(2_000).containsOnly(ErrorCode.CANCELLED);

    held.unlock();
    last.join();
    assertThat(results).last().isEqualTo("last");
  }

  @Test
  void writerOfOneKeyDoesNotWaitBehindAllCallersThatNeedEveryLock() throws Exception {
    ReentrantLock held = locks.lock(0, HOUR);
    Deadline deadline = Deadline.after(Platform.system().clock(), Duration.ofHours(1));
    List<Thread> threads = new ArrayList<>();
    for (String name : List.of("all", "all", "all", "one")) {
      BitSet stripes = name.equals("all") ? locks.all() : BitSet.valueOf(new long[] {1});
      Thread thread =
          Thread.startVirtualThread(() -> {
            locks.lock(stripes, deadline);
            results.add(name);
            locks.unlock(stripes);
          });
      Awaits.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
      threads.add(thread);
    }
    assertThat(held.getQueueLength()).isEqualTo(2);
    assertThat(held.hasQueuedThread(threads.getLast())).isTrue();

    held.unlock();
    join(threads);

    assertThat(results).containsExactlyInAnyOrder("all", "all", "all", "one");
  }

  @Test
  void virtualThreadThatHoldsALockDoesNotWaitBehindTheCrowd() throws Exception {
    ReentrantLock held = locks.lock(STRIPE, HOUR);
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      threads.add(waiter(Thread.ofVirtual(), i));
    }
    threads.add(
        Thread.startVirtualThread(() -> {
          ReentrantLock lower = locks.lock(0, HOUR);
          record("holder");
          lower.unlock();
        }));
    Awaits.until(() -> held.hasQueuedThread(threads.getLast()));
    assertThat(held.getQueueLength()).isEqualTo(2);

    held.unlock();
    join(threads);

    assertThat(results).hasSize(4).containsSubsequence(0, 1, 2);
  }
}
