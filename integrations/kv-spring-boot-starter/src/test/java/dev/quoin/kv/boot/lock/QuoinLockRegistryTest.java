package dev.quoin.kv.boot.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

final class QuoinLockRegistryTest {
  @TestKv Kv kv;
  private QuoinLockRegistry here;
  private QuoinLockRegistry there;

  @BeforeEach
  void open() {
    here = new QuoinLockRegistry(kv, Duration.ofMinutes(5));
    there = new QuoinLockRegistry(kv, Duration.ofMinutes(5));
  }

  @AfterEach
  void close() {
    here.close();
    there.close();
  }

  @Test
  void aLockIsReentrantAndOwnedByItsThread() throws Exception {
    for (Object key : List.of("plain", "{braces}", "x".repeat(500), 7)) {
      Lock lock = here.obtain(key);
      assertThat(lock.tryLock()).isTrue();
      assertThat(here.obtain(key).tryLock(1, TimeUnit.SECONDS)).isTrue();
      assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
      assertThatThrownBy(CompletableFuture.runAsync(lock::unlock)::join)
          .hasCauseInstanceOf(IllegalMonitorStateException.class);
      lock.unlock();
      assertThat(there.obtain(key).tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
      lock.unlock();
      assertThat(there.obtain(key).tryLock()).isTrue();
    }
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry")
  void interruptAbortsLockInterruptiblyButNotLock() throws Exception {
    Lock lock = here.obtain("a");
    Thread.currentThread().interrupt();
    lock.lock();
    lock.unlock();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(there.obtain("a").tryLock()).isTrue();
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    Thread waiter = new Thread(() -> failure.complete(catchThrowable(lock::lockInterruptibly)));
    waiter.start();
    Awaits.until(() ->
        waiter.getState() == Thread.State.TIMED_WAITING
            || waiter.getState() == Thread.State.WAITING);
    waiter.interrupt();
    assertThat(failure.join()).isInstanceOf(InterruptedException.class);
  }

  @Test
  void threadsOfSeveralRegistriesAreServedInTheOrderOfArrival() throws Exception {
    Lock first = here.obtain("queue");
    assertThat(first.tryLock()).isTrue();
    List<Integer> order = new CopyOnWriteArrayList<>();
    List<CompletableFuture<Void>> waiters = new ArrayList<>();
    KeyRange tickets = KeyRange.prefix(Bytes.utf8("lock:{queue}/"));
    for (int i = 0; i < 6; i++) {
      int number = i;
      Lock lock = (i % 2 == 0 ? here : there).obtain("queue");
      Runnable turn =
          () -> {
            lock.lock();
            try {
              order.add(number);
            } finally {
              lock.unlock();
            }
          };
      waiters.add(CompletableFuture.runAsync(turn, task -> new Thread(task).start()));
      Awaits.until(() -> kv.keyspace("locks").count(tickets) == number + 2);
    }

    first.unlock();
    assertThat(first.tryLock(1, TimeUnit.HOURS)).isTrue();

    assertThat(order).containsExactly(0, 1, 2, 3, 4, 5);
    waiters.forEach(CompletableFuture::join);
  }

  @Test
  @Tag("integration")
  void unlockReportsALostLeaseAndTheLockCanBeReacquired() throws Exception {
    // Only a renewal detects the loss, so this lease must be short.
    here.close();
    here = new QuoinLockRegistry(kv, Duration.ofSeconds(3));
    Lock lock = here.obtain("a");
    assertThat(lock.tryLock()).isTrue();
    kv.keyspace("locks").deleteRange(KeyRange.all());
    Awaits.until(() -> {
      boolean isHeld = lock.tryLock();
      if (isHeld) {
        lock.unlock();
      }
      return !isHeld;
    });
    assertThatThrownBy(lock::unlock)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("was lost");
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void springLeaderElectionPromotesTheOtherCandidateWhenTheLeaderStops() throws Exception {
    LockRegistryLeaderInitiator first = new LockRegistryLeaderInitiator(here);
    LockRegistryLeaderInitiator second = new LockRegistryLeaderInitiator(there);
    try {
      first.start();
      Awaits.until(() -> first.getContext().isLeader());
      second.start();
      assertThat(second.getContext().isLeader()).isFalse();
      first.stop();
      Awaits.until(() -> second.getContext().isLeader());
    } finally {
      first.destroy();
      second.destroy();
    }
  }

  @Test
  void closingAtShutdownWaitsForTheLocksOfOtherThreads() throws Exception {
    Lock lock = here.obtain("job");
    assertThat(lock.tryLock()).isTrue();
    FutureTask<Boolean> shutdown =
        new FutureTask<>(() -> {
          here.obtain("own").lock();
          here.closeWhenReleased();
          return true;
        });
    Thread closer = new Thread(shutdown);
    closer.start();
    Awaits.until(() ->
        Stream.of(closer.getStackTrace())
            .anyMatch(frame -> frame.getMethodName().equals("closeWhenReleased")));
    assertThat(there.obtain("job").tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
    lock.unlock();
    assertThat(shutdown.get()).isTrue();
    assertThat(there.obtain("job").tryLock()).isTrue();
    assertThat(there.obtain("own").tryLock()).isTrue();
  }
}
