package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.KvException;
import dev.quoin.kv.server.access.ForwardingResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The client transport of one simulated process. It runs each request as a task of the process. */
final class SimulatedServer implements ServerTransportFactory, ServerTransport {
  private record Listening(ListenOptions options, RequestHandler node, Listener listener) {}

  private final World world;
  private final SimulatedProcess process;
  private final UnaryOperator<RequestHandler> door;
  private @Nullable Listening listening;

  SimulatedServer(World world, SimulatedProcess process, UnaryOperator<RequestHandler> door) {
    this.world = world;
    this.process = process;
    this.door = door;
  }

  @Override
  public String name() {
    return LoopbackTransport.NAME;
  }

  @Override
  public ServerTransport create(Platform platform, Map<String, String> settings) {
    return this;
  }

  @Override
  public Listener listen(ListenOptions options, RequestHandler node) {
    return open(options, door.apply(node));
  }

  private Listener open(ListenOptions options, RequestHandler node) {
    Listener listener = world.network().server().listen(options, this::receive);
    listening = new Listening(options, node, listener);
    return listener;
  }

  private void receive(RequestContext context, Request request, Responder responder) {
    if (!world.clientFaults().isActive()) {
      handle(context, request, responder);
      return;
    }
    long timeoutNanos = context.remainingNanos(world.time().nanos());
    world
        .clientFaults()
        .pass(new ClientExchange(world, this::handle, context, timeoutNanos, request, responder));
  }

  /** Passes a request to the node. */
  void handle(RequestContext context, Request request, Responder responder) {
    RequestHandler node = Objects.requireNonNull(listening).node();
    if (request instanceof Request.Export) {
      // An export blocks, so it needs a thread, which is interrupted when the process ends.
      process.executeBlocking(() -> node.handle(local(context), request, untilEnd(responder)));
    } else {
      process.run(() -> node.handle(local(context), request, responder));
    }
  }

  /** Converts a deadline to the node's clock, as a real transport does by sending a duration. */
  private RequestContext local(RequestContext context) {
    return context.withDeadline(process.nanosAt(context.deadlineNanos()));
  }

  private Responder untilEnd(Responder responder) {
    return new ForwardingResponder(responder) {
      @Override
      public void answer(Response response, boolean last) {
        if (!process.isOver()) {
          super.answer(response, last);
        }
      }

      @Override
      public void fail(KvException failure) {
        if (!process.isOver()) {
          super.fail(failure);
        }
      }
    };
  }

  /** Closes all client connections, and keeps listening. */
  void disconnect() {
    Listening old = Objects.requireNonNull(listening);
    old.listener().close();
    open(old.options(), old.node());
  }

  void close() {
    Objects.requireNonNull(listening).listener().close();
  }
}
