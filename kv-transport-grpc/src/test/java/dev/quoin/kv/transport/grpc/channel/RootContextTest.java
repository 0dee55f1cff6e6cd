package dev.quoin.kv.transport.grpc.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.Calls;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.StoreNode;
import io.grpc.Context;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * Shared connections and threads must inherit neither the gRPC context nor the thread state of the
 * application code that first uses them.
 */
final class RootContextTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));
  private static final InheritableThreadLocal<String> CALLER_STATE = new InheritableThreadLocal<>();

  private final Context.CancellableContext callerContext = Context.current().withCancellation();

  private static CompletableFuture<Response> ping(Connection connection) {
    return Calls.start(connection, new Request.Ping());
  }

  @Test
  void connectionAndCallsSurviveCancellationOfTheCallersGrpcContext() throws Exception {
    CompletableFuture<Responder> held = new CompletableFuture<>();
    AtomicReference<Context> seen = new AtomicReference<>();
    try (Listener listener =
            GrpcTransport.server()
                .listen(
                    ANY_PORT,
                    (context, request, responder) -> {
                      seen.set(Context.current());
                      if (!held.complete(responder)) {
                        responder.answer(Response.Done.INSTANCE, true);
                      }
                    });
        ClientTransport client = GrpcTransport.client()) {
      Connection connection =
          callerContext
              .call(() -> client.connect(listener.endpoint(), TIMEOUT))
              .get(30, TimeUnit.SECONDS);
      CompletableFuture<Response> inFlight = callerContext.call(() -> ping(connection));
      Responder responder = held.get(30, TimeUnit.SECONDS);
      callerContext.cancel(null);
      assertThat(ping(connection).get(30, TimeUnit.SECONDS)).isEqualTo(Response.Done.INSTANCE);
      assertThat(responder.isCancelled()).isFalse();
      responder.answer(Response.Done.INSTANCE, true);
      assertThat(inFlight.get(30, TimeUnit.SECONDS)).isEqualTo(Response.Done.INSTANCE);
      assertThat(connection.isOpen()).isTrue();
      assertThat(seen.get()).as("the handler's gRPC context").isSameAs(Context.ROOT);
    }
  }

  @Test
  void peerLinkSurvivesCancellationOfTheCallersGrpcContext() throws Exception {
    AtomicInteger received = new AtomicInteger();
    try (PeerTransport one = GrpcTransport.peer();
        PeerTransport other = GrpcTransport.peer()) {
      Listener listener =
          one.listen(ANY_PORT, (node, group, payload) -> received.incrementAndGet());
      PeerLink link = other.link(listener.endpoint(), "", "n2");
      callerContext.run(() -> link.send(1, Bytes.EMPTY));
      Awaits.until("the first message arrives", () -> received.get() == 1);
      callerContext.cancel(null);
      for (int i = 0; i < 100; i++) {
        assertThat(link.send(1, Bytes.EMPTY)).isTrue();
      }
      Awaits.until("all messages arrive", () -> received.get() == 101);
    }
  }

  @Test
  void peerLinkIgnoresTheJvmProxySelector() throws Exception {
    AtomicInteger received = new AtomicInteger();
    ProxySelector original = ProxySelector.getDefault();
    ProxySelector.setDefault(
        ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)));
    try (PeerTransport one = GrpcTransport.peer();
        PeerTransport other = GrpcTransport.peer()) {
      Listener listener =
          one.listen(ANY_PORT, (node, group, payload) -> received.incrementAndGet());
      PeerLink link = other.link(listener.endpoint(), "", "n2");
      Awaits.until("a message arrives", () -> link.send(1, Bytes.EMPTY) && received.get() > 0);
    } finally {
      ProxySelector.setDefault(original);
    }
  }

  @Test
  void eventLoopThreadsInheritNoThreadLocalsOrContextClassLoader() throws Exception {
    ClassLoader original = Thread.currentThread().getContextClassLoader();
    CompletableFuture<String> inherited = new CompletableFuture<>();
    CompletableFuture<ClassLoader> loader = new CompletableFuture<>();
    CALLER_STATE.set("caller state");
    Thread.currentThread().setContextClassLoader(new ClassLoader(original) {});
    try (EventLoops loops = new EventLoops("shared", 1)) {
      loops
          .group()
          .execute(() -> {
            inherited.complete(String.valueOf(CALLER_STATE.get()));
            loader.complete(Thread.currentThread().getContextClassLoader());
          });
      assertThat(inherited.get(30, TimeUnit.SECONDS)).isEqualTo("null");
      assertThat(loader.get(30, TimeUnit.SECONDS)).isSameAs(EventLoops.class.getClassLoader());
    } finally {
      CALLER_STATE.remove();
      Thread.currentThread().setContextClassLoader(original);
    }
  }

  @Test
  void connectSucceedsOnAnInterruptedThreadAndKeepsTheInterruptFlag() throws Exception {
    Thread.currentThread().interrupt();
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
        ClientTransport client = GrpcTransport.client()) {
      CompletableFuture<Connection> connecting = client.connect(listener.endpoint(), TIMEOUT);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(connecting.get(30, TimeUnit.SECONDS).isOpen()).isTrue();
    }
  }
}
