package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.Awaits;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** An event loop dies without closing its sockets if it cannot log a failure. */
class DeadLoopTest {
  @Test
  void listenerWhoseLoopsHaveDiedReleasesItsPort() throws Exception {
    CompletableFuture<EventExecutor> serving = new CompletableFuture<>();
    ListenOptions options = ListenOptions.at(new Endpoint("127.0.0.1", 0)).clusterId("test");
    try (PeerTransport transport = NettyTransport.peer()) {
      Listener listener =
          transport.listen(
              options,
              (node, group, payload) -> serving.complete(ThreadExecutorMap.currentExecutor()));
      try (PeerLink link = transport.link(listener.endpoint(), "test", "n1")) {
        Awaits.until("a message to arrive", () -> link.send(1, Bytes.EMPTY) && serving.isDone());
        for (EventExecutor loop : serving.join().parent()) {
          loop.execute(() -> {
            throw new Unprintable();
          });
          assertThat(loop.terminationFuture().await(30, TimeUnit.SECONDS)).isTrue();
        }
      }

      var _ = listener.drain(Duration.ofSeconds(5));

      ListenOptions samePort = ListenOptions.at(listener.endpoint()).clusterId("test");
      transport.listen(samePort, (node, group, payload) -> {}).close();
    }
  }

  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public void printStackTrace(PrintWriter out) {
      throw new InternalError("simulated");
    }
  }
}
