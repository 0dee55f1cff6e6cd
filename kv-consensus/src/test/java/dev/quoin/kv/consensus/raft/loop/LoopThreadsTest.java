package dev.quoin.kv.consensus.raft.loop;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.cluster.ListMachine;
import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Threads;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoopThreadsTest {
  private final MemoryLog log = new MemoryLog();
  private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> halts = new ConcurrentLinkedQueue<>();
  private final Threads recorded =
      (name, body) ->
          Threads.system()
              .start(
                  name,
                  () -> {
                    threads.add(Thread.currentThread());
                    body.run();
                  });

  private LoopThreads start() {
    return start(log);
  }

  private LoopThreads start(Barrier barrier) {
    MessageRouter router = new MessageRouter(new NodeId("a"), 1, HeapShare.WHOLE);
    return LoopThreads.start(
        recorded,
        "test",
        syncs ->
            new RaftLoop(
                Platform.system().clock(), 10, barrier, syncs, router.outbox(), halts::add));
  }

  @Test
  void tasksSubmittedFromManyThreadsAllRunOnTheRaftEventLoopThreads() throws Exception {
    List<Thread> seen = new ArrayList<>();
    CountDownLatch done = new CountDownLatch(4_000);
    try (LoopThreads driver = start()) {
      for (int i = 0; i < 4; i++) {
        Threads.system()
            .start(
                "producer-" + i,
                () -> {
                  for (int n = 0; n < 1_000; n++) {
                    driver
                        .loop()
                        .execute(() -> {
                          seen.add(Thread.currentThread());
                          done.countDown();
                        });
                  }
                });
      }
      assertThat(done.await(Awaits.patienceSeconds(), TimeUnit.SECONDS)).isTrue();
    }
    assertThat(seen).hasSize(4_000).isSubsetOf(threads);
  }

  @Test
  void singleMemberGroupCommitsOnlySyncedEntries() throws Exception {
    ListMachine machine = new ListMachine();
    RaftId self = new RaftId("a");
    try (LoopThreads driver = start()) {
      RaftGroup group =
          RaftGroup.create(
              1,
              driver.loop(),
              GroupOptions.defaults(),
              new RaftGroup.Parts(log.store(1), machine, () -> 1, report -> {}),
              self,
              List.of(self));
      group.start().get(Awaits.patienceSeconds(), TimeUnit.SECONDS);
      for (int i = 0; i < 100; i++) {
        group
            .node()
            .replicate(Operation.of(Bytes.utf8("w" + i)))
            .get(Awaits.patienceSeconds(), TimeUnit.SECONDS);
      }
      assertThat(machine.words()).hasSize(100);
      log.losePower();
      assertThat(requireNonNull(log.restore(1)).getLogEntries()).hasSizeGreaterThanOrEqualTo(100);
      group.terminate().get(Awaits.patienceSeconds(), TimeUnit.SECONDS);
    }
    assertThat(halts).isEmpty();
  }

  @Test
  void idleRaftEventLoopWakesUpWhenATimerIsDue() throws Exception {
    CountDownLatch due = new CountDownLatch(1);
    try (LoopThreads driver = start()) {
      driver.loop().schedule(due::countDown, Duration.ofMillis(300).toNanos(), false);
      assertThat(due.await(Awaits.patienceSeconds(), TimeUnit.SECONDS)).isTrue();
    }
  }

  /** The message requires a sync, which blocks until the test releases it. */
  @Test
  void raftEventLoopRunsTimersWhileAnFsyncIsBlocked() throws Exception {
    CountDownLatch working = new CountDownLatch(1);
    CountDownLatch done = new CountDownLatch(1);
    Barrier slow =
        new Barrier() {
          @Override
          public long written() {
            return 1;
          }

          @Override
          public void sync() {
            working.countDown();
            try {
              done.await();
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          }
        };
    try (LoopThreads driver = start(slow)) {
      RaftLoop loop = driver.loop();
      RaftId other = new RaftId("b");
      RejectedAppend response = new RejectedAppend(1L, other, 1, 1, 0, 0, 0);
      loop.execute(() -> loop.send(other, response, true));
      assertThat(working.await(Awaits.patienceSeconds(), TimeUnit.SECONDS)).isTrue();
      CountDownLatch due = new CountDownLatch(1);
      loop.execute(() -> loop.schedule(due::countDown, Duration.ofSeconds(1).toNanos(), false));
      assertThat(due.await(Awaits.patienceSeconds(), TimeUnit.SECONDS)).isTrue();
      done.countDown();
      CountDownLatch later = new CountDownLatch(1);
      loop.execute(later::countDown);
      assertThat(later.await(Awaits.patienceSeconds(), TimeUnit.SECONDS)).isTrue();
    }
    assertThat(halts).isEmpty();
  }

  @Test
  void closingTheRaftEventLoopStopsAllOfItsThreads() throws Exception {
    LoopThreads driver = start();
    driver.close();
    driver.close();
    assertThat(threads)
        .extracting(Thread::getName)
        .contains("test-loop-1", "test-loop-2", "test-loop-3");
    Awaits.until("all threads have ended", () -> threads.stream().noneMatch(Thread::isAlive));
  }

  @Test
  void idleLoopRunsAFollowUpOnTheThreadOfItsTurn() throws Exception {
    Queue<Runnable> pool = new ConcurrentLinkedQueue<>();
    List<Thread> seen = new CopyOnWriteArrayList<>();
    try (LoopThreads driver = start()) {
      Executor afterTurn = driver.afterTurn(pool::add);
      driver
          .loop()
          .execute(() -> {
            seen.add(Thread.currentThread());
            afterTurn.execute(() -> seen.add(Thread.currentThread()));
            afterTurn.execute(() -> {});
          });

      Awaits.until(() -> seen.size() == 2);
    }
    assertThat(seen.get(1)).isSameAs(seen.get(0));
    assertThat(pool).as("the second task of the turn").hasSize(1);
  }

  @Test
  void loopThatHasToSyncPassesItsFollowUpToThePool() throws Exception {
    Barrier unsynced =
        new Barrier() {
          @Override
          public long written() {
            return 1;
          }

          @Override
          public void sync() {}
        };
    Queue<Runnable> pool = new ConcurrentLinkedQueue<>();
    Runnable apply = () -> {};
    try (LoopThreads driver = start(unsynced)) {
      driver
          .loop()
          .execute(() -> {
            driver.loop().whenDurable(() -> {});
            driver.afterTurn(pool::add).execute(apply);
          });
      Awaits.until("the pool has the task", () -> pool.contains(apply));
    }
  }

  @Test
  void loopKeepsRunningWhileAFollowUpAndASyncAreBothBlocked() throws Exception {
    CountDownLatch blocked = new CountDownLatch(2);
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    Runnable block =
        () -> {
          blocked.countDown();
          released.join();
        };
    Barrier hanging =
        new Barrier() {
          @Override
          public long written() {
            return 1;
          }

          @Override
          public void sync() {
            block.run();
          }
        };
    Queue<Runnable> pool = new ConcurrentLinkedQueue<>();
    try (LoopThreads driver = start(hanging)) {
      RaftLoop loop = driver.loop();
      Executor afterTurn = driver.afterTurn(pool::add);
      try {
        loop.execute(() -> afterTurn.execute(block));
        Awaits.until(() -> blocked.getCount() == 1);
        loop.execute(() -> loop.whenDurable(() -> {}));
        Awaits.until(() -> blocked.getCount() == 0);

        loop.schedule(() -> afterTurn.execute(block), Duration.ofMillis(300).toNanos(), false);

        Awaits.until("a timer passes the next task to the pool", () -> pool.size() == 1);
      } finally {
        released.complete(true);
      }
    }
    assertThat(halts).isEmpty();
  }

  @Test
  void followUpThatThrowsHaltsTheLoop() throws Exception {
    RuntimeException defect = new IllegalStateException("broken on purpose");
    try (LoopThreads driver = start()) {
      Runnable broken =
          () -> {
            throw defect;
          };
      driver.loop().execute(() -> driver.afterTurn(task -> {}).execute(broken));

      Awaits.until(() -> halts.contains(defect));
    }
  }

  @Test
  void closeDoesNotWaitForAFollowUpThatWaitsForIt() throws Exception {
    LoopThreads driver = start();
    CountDownLatch started = new CountDownLatch(1);
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    Runnable followUp =
        () -> {
          started.countDown();
          closed.join();
        };
    driver.loop().execute(() -> driver.afterTurn(task -> {}).execute(followUp));
    started.await();

    driver.close();
    closed.complete(true);

    Awaits.until(() -> threads.stream().noneMatch(Thread::isAlive));
  }
}
