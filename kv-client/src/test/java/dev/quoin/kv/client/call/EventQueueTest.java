package dev.quoin.kv.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventQueueTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final VirtualTime time = new VirtualTime(1);
  private final ListenerGuard guard = new ListenerGuard("listener");
  private final List<Integer> seen = new ArrayList<>();

  @Test
  void fullEventQueueDropsNewEventsAndDeliversQueuedOnesInOrder() {
    EventQueue queue = new EventQueue(guard, time.platform());
    IntStream.range(0, EventQueue.CAPACITY + 3).forEach(i -> queue.add(() -> seen.add(i)));
    assertThat(seen).isEmpty();
    time.run();
    assertThat(seen).isEqualTo(IntStream.range(0, EventQueue.CAPACITY).boxed().toList());
  }

  @Test
  void flushCalledFromAnEventCallbackDeliversTheRemainingEvents() {
    EventQueue queue = new EventQueue(guard, time.platform());
    queue.add(() -> {
      queue.flush(LONG);
      seen.add(2);
    });
    queue.add(() -> seen.add(1));
    time.run();
    assertThat(seen).containsExactly(1, 2);
  }

  @Test
  void eventQueueFlushStopsWaitingForABlockedListenerOnTimeoutOrInterrupt() throws Exception {
    EventQueue queue = new EventQueue(guard, Platform.system());
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    queue.add(() -> {
      entered.complete(true);
      released.join();
    });
    try {
      entered.get(1, TimeUnit.MINUTES);
      queue.add(() -> seen.add(1));
      queue.flush(Duration.ofMillis(1));
      queue.add(() -> seen.add(2));
      Thread.currentThread().interrupt();
      queue.flush(LONG);
      assertThat(Thread.interrupted()).isTrue();
    } finally {
      released.complete(true);
    }
    queue.add(() -> seen.add(3));
    queue.flush(LONG);
    assertThat(seen).containsExactly(3);
  }
}
