package dev.quoin.kv.transport.grpc;

import com.google.protobuf.Message;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A node's port: the service {@code Kv}, the health service that load balancers ask, and the
 * reflection service that tools such as grpcurl ask.
 */
final class GrpcListener implements Listener {
  private final InFlightCalls inFlight;
  private final HelloHandler hello;
  private final WatchHandler watches;
  private final HealthStatusManager health;
  private final ListenerServer server;

  private GrpcListener(
      InFlightCalls inFlight,
      HelloHandler hello,
      WatchHandler watches,
      HealthStatusManager health,
      ListenerServer server) {
    this.inFlight = inFlight;
    this.hello = hello;
    this.watches = watches;
    this.health = health;
    this.server = server;
  }

  static GrpcListener open(
      ListenOptions options, GrpcOptions own, RequestHandler handler, MemoryBudget room) {
    InFlightCalls inFlight = new InFlightCalls();
    HelloHandler hello = new HelloHandler(options, handler);
    WatchHandler watches = new WatchHandler(handler, own.platform());
    HealthStatusManager health = new HealthStatusManager();
    health.setStatus(ServiceFile.KV.name(), ServingStatus.SERVING);
    List<ServerServiceDefinition> services =
        List.of(
            kv(handler, inFlight, hello, watches, own),
            health.getHealthService().bindService(),
            ProtoReflectionServiceV1.newInstance().bindService(),
            reflectionForOlderTools());
    ListenerServer server = ListenerServer.open("quoin-grpc-server", options, own, services, room);
    return new GrpcListener(inFlight, hello, watches, health, server);
  }

  @SuppressWarnings("deprecation") // Many tools still ask for nothing else.
  private static ServerServiceDefinition reflectionForOlderTools() {
    return ProtoReflectionService.newInstance().bindService();
  }

  private static ServerServiceDefinition kv(
      RequestHandler handler,
      InFlightCalls inFlight,
      HelloHandler hello,
      WatchHandler watches,
      GrpcOptions own) {
    List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    methods.add(HelloHandler.METHOD);
    methods.add(WatchHandler.METHOD);
    Verbs.ALL.forEach(verb -> methods.add(verb.method()));
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(ServiceFile.KV.describe(methods))
            .addMethod(HelloHandler.METHOD, hello)
            .addMethod(WatchHandler.METHOD, watches);
    Verbs.ALL.forEach(verb -> service.addMethod(method(verb, handler, inFlight, own)));
    return service.build();
  }

  private static <R extends Request, Q extends Message, A extends Message>
      ServerMethodDefinition<Q, A> method(
          Verb<R, Q, A> verb, RequestHandler handler, InFlightCalls inFlight, GrpcOptions own) {
    return ServerMethodDefinition.create(
        verb.method(), new VerbHandler<>(verb, handler, inFlight, own));
  }

  @Override
  public Endpoint endpoint() {
    return server.endpoint();
  }

  @Override
  public int connections() {
    return server.connections();
  }

  @Override
  public boolean drain(Duration timeout) {
    takeNoMore();
    hello.drain();
    watches.drain();
    server.stopListening();
    boolean all = inFlight.awaitNone(timeout.toNanos());
    if (all) {
      server.awaitFarewell();
    }
    close();
    return all;
  }

  @Override
  public void close() {
    takeNoMore();
    server.close();
  }

  private void takeNoMore() {
    if (inFlight.drain()) {
      health.enterTerminalState();
    }
  }
}
