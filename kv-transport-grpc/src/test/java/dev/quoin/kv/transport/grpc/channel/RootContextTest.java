package dev.quoin.kv.transport.grpc.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.MemoryNode;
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
 * What is shared outlives the request of somebody's service that happened to begin it, and takes
 * over nothing of its thread.
 */
final class RootContextTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));
  private static final InheritableThreadLocal<String> OF_CALLER = new InheritableThreadLocal<>();

  private final Context.CancellableContext request = Context.current().withCancellation();

  private static CompletableFuture<Response> ping(Connection connection) {
    CompletableFuture<Response> answer = new CompletableFuture<>();
    connection.call(
        RequestContext.until(Platform.system().clock().nanos() + LONG.toNanos()),
        new Request.Ping(),
        new Answer(answer));
    return answer;
  }

  private record Answer(CompletableFuture<Response> future)
      implements dev.quoin.kv.spi.transport.AnswerListener {
    @Override
    public void answered(Response response, boolean last) {
      future.complete(response);
    }

    @Override
    public void failed(dev.quoin.kv.KvException failure) {
      future.completeExceptionally(failure);
    }
  }

  @Test
  void aConnectionAndItsCallsOutliveTheRequestThatBeganThem() throws Exception {
    CompletableFuture<Responder> held = new CompletableFuture<>();
    AtomicReference<Context> seen = new AtomicReference<>();
    try (Listener listener =
            GrpcTransport.server()
                .listen(
                    ANY_PORT,
                    (context, asked, responder) -> {
                      seen.set(Context.current());
                      if (!held.complete(responder)) {
                        responder.answer(Response.Done.INSTANCE, true);
                      }
                    });
        ClientTransport client = GrpcTransport.client()) {
      Connection connection =
          request.call(() -> client.connect(listener.endpoint(), LONG)).get(30, TimeUnit.SECONDS);
      CompletableFuture<Response> begun = request.call(() -> ping(connection));
      Responder responder = held.get(30, TimeUnit.SECONDS);
      request.cancel(null);
      assertThat(ping(connection).get(30, TimeUnit.SECONDS)).isEqualTo(Response.Done.INSTANCE);
      assertThat(responder.isCancelled()).isFalse();
      responder.answer(Response.Done.INSTANCE, true);
      assertThat(begun.get(30, TimeUnit.SECONDS)).isEqualTo(Response.Done.INSTANCE);
      assertThat(connection.isOpen()).isTrue();
      assertThat(seen.get()).as("where requests are answered").isSameAs(Context.ROOT);
    }
  }

  @Test
  void aLinkOutlivesTheRequestThatBeganIt() throws Exception {
    AtomicInteger received = new AtomicInteger();
    try (PeerTransport one = GrpcTransport.peer();
        PeerTransport other = GrpcTransport.peer()) {
      Listener listener =
          one.listen(ANY_PORT, (node, group, payload) -> received.incrementAndGet());
      PeerLink link = other.link(listener.endpoint(), "", "n2");
      request.run(() -> link.send(1, Bytes.EMPTY));
      Awaits.until("the link is there", () -> received.get() == 1);
      request.cancel(null);
      for (int i = 0; i < 100; i++) {
        assertThat(link.send(1, Bytes.EMPTY)).isTrue();
      }
      Awaits.until("all have come", () -> received.get() == 101);
    }
  }

  @Test
  void nodesAreLinkedPastTheProxyOfTheirProcess() throws Exception {
    AtomicInteger received = new AtomicInteger();
    ProxySelector usual = ProxySelector.getDefault();
    ProxySelector.setDefault(
        ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)));
    try (PeerTransport one = GrpcTransport.peer();
        PeerTransport other = GrpcTransport.peer()) {
      Listener listener =
          one.listen(ANY_PORT, (node, group, payload) -> received.incrementAndGet());
      PeerLink link = other.link(listener.endpoint(), "", "n2");
      Awaits.until("a message comes", () -> link.send(1, Bytes.EMPTY) && received.get() > 0);
    } finally {
      ProxySelector.setDefault(usual);
    }
  }

  @Test
  void threadsTakeOverNothingOfWhoeverNeedsThemFirst() throws Exception {
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    CompletableFuture<String> inherited = new CompletableFuture<>();
    CompletableFuture<ClassLoader> loader = new CompletableFuture<>();
    OF_CALLER.set("of a caller");
    Thread.currentThread().setContextClassLoader(new ClassLoader(own) {});
    try (EventLoops loops = new EventLoops("of-everybody", 1)) {
      loops
          .group()
          .execute(
              () -> {
                inherited.complete(String.valueOf(OF_CALLER.get()));
                loader.complete(Thread.currentThread().getContextClassLoader());
              });
      assertThat(inherited.get(30, TimeUnit.SECONDS)).isEqualTo("null");
      assertThat(loader.get(30, TimeUnit.SECONDS)).isSameAs(EventLoops.class.getClassLoader());
    } finally {
      OF_CALLER.remove();
      Thread.currentThread().setContextClassLoader(own);
    }
  }

  @Test
  void whoeverIsInterruptedConnectsAllTheSame() throws Exception {
    Thread.currentThread().interrupt();
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new MemoryNode());
        ClientTransport client = GrpcTransport.client()) {
      CompletableFuture<Connection> connecting = client.connect(listener.endpoint(), LONG);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(connecting.get(30, TimeUnit.SECONDS).isOpen()).isTrue();
    }
  }
}
