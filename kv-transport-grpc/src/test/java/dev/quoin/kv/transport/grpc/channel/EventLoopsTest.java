package dev.quoin.kv.transport.grpc.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

final class EventLoopsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Test
  void loopContinuesIfTheHeapIsTooFullToLogAFailure() {
    CompletableFuture<Boolean> logged = new CompletableFuture<>();
    try (EventLoops loops = new EventLoops("test", 1)) {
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
}
