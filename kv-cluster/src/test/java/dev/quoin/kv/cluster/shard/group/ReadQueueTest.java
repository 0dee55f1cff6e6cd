package dev.quoin.kv.cluster.shard.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ReadQueueTest {
  private final FakeClock clock = new FakeClock();
  private final ReadQueue queue = new ReadQueue(Platform.system().withClock(clock));
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final Runnable flush = this::flush;

  private void flush() {
    events.add("flush");
  }

  private void get(Duration time) {
    queue.execute(() -> {
      events.add("get");
      clock.advance(time);
      Burst.atEnd(flush);
    });
  }

  @Test
  void responsesOfQuickGetsLeaveTogether() throws Exception {
    Burst.run(() -> {
      get(Duration.ZERO);
      get(Duration.ZERO);
    });

    Awaits.until(() -> events.size() == 3);
    assertThat(events).containsExactly("get", "get", "flush");
  }

  @Test
  void responseOfASlowGetLeavesBeforeTheNextGetRuns() throws Exception {
    Burst.run(() -> {
      get(Duration.ofMillis(1));
      get(Duration.ZERO);
    });

    Awaits.until(() -> events.size() == 4);
    assertThat(events).containsExactly("get", "flush", "get", "flush");
  }

  @Test
  void getsOverlapAfterASlowOne() throws Exception {
    CompletableFuture<Boolean> disk = new CompletableFuture<>();
    Burst.run(() -> {
      get(Duration.ofMillis(1));
      queue.execute(disk::join);
      queue.execute(() -> events.add("hot"));
    });

    Awaits.until(() -> events.contains("hot"));
    assertThat(queue.isBusy()).isTrue();
    disk.complete(true);
    Awaits.until(() -> !queue.isBusy());
    assertThat(queue.completed()).isEqualTo(3);
  }

  @Test
  void quickGetsStayOnOneThreadHoweverManyWait() throws Exception {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Burst.run(() -> {
      for (int i = 0; i < 10_000; i++) {
        queue.execute(() -> {
          threads.add(Thread.currentThread());
          clock.advance(Duration.ofNanos(5_000));
        });
      }
    });

    Awaits.until(() -> queue.completed() == 10_000);
    assertThat(threads).hasSize(1);
  }
}
