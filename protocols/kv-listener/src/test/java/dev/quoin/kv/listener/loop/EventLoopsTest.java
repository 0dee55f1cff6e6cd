package dev.quoin.kv.listener.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventLoopsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void loopContinuesIfTheHeapIsTooFullToLogAFailure(boolean epoll) {
    CompletableFuture<Boolean> logged = new CompletableFuture<>();
    try (EventLoops loops = EventLoops.open("test", 1, epoll)) {
      EventLoop loop = loops.group().next();

      loop.execute(() -> {
        throw new IllegalStateException() {
          @Override
          public void printStackTrace(PrintWriter out) {
            logged.complete(true);
            throw new OutOfMemoryError("simulated");
          }
        };
      });

      assertThat(logged).succeedsWithin(TIMEOUT);
      Future<Boolean> hasEnded = loop.submit(loop::isShuttingDown);
      assertThat(hasEnded).succeedsWithin(TIMEOUT).isEqualTo(false);
    }
  }

  /** Netty reports the end of a loop through its global executor, which fails in a full heap. */
  @Test
  void closeReturnsEvenIfNettyDoesNotReportTheEndOfALoop() {
    EventLoops loops = EventLoops.open("test", 2, true);
    Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, loops.group()).join();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    GlobalEventExecutor.INSTANCE.execute(released::join);
    try {
      assertThat(CompletableFuture.runAsync(loops::close)).succeedsWithin(TIMEOUT);

      assertThat(thread.isAlive()).isFalse();
    } finally {
      released.complete(true);
    }
  }
}
