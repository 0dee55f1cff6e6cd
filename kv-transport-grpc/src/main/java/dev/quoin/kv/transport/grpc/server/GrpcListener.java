package dev.quoin.kv.transport.grpc.server;

import com.google.protobuf.Message;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.ProtoService;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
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
 * A node's gRPC port. Serves {@code Kv}, the health service for load balancers, and the reflection
 * service for tools such as grpcurl.
 */
final class GrpcListener implements Listener {
  private final InFlightCalls inFlight = new InFlightCalls();
  private final HealthStatusManager health = new HealthStatusManager();
  private final HelloHandler hello;
  private final WatchHandler watches;
  private final MultiplexHandler multiplex;
  private final ListenerServer server;

  /** Binds the port and starts serving. */
  GrpcListener(
      ListenOptions options, GrpcOptions grpcOptions, RequestHandler handler, MemoryBudget budget) {
    hello = new HelloHandler(options, handler);
    watches = new WatchHandler(handler, grpcOptions.platform());
    multiplex = new MultiplexHandler(handler, inFlight, grpcOptions);
    health.setStatus(ProtoService.KV.name(), ServingStatus.SERVING);
    List<ServerServiceDefinition> services =
        List.of(
            kv(handler, grpcOptions),
            health.getHealthService().bindService(),
            ProtoReflectionServiceV1.newInstance().bindService(),
            reflectionForOlderTools());
    server = ListenerServer.open("quoin-grpc-server", options, grpcOptions, services, budget);
  }

  @SuppressWarnings("deprecation") // Many tools support only the v1alpha reflection service.
  private static ServerServiceDefinition reflectionForOlderTools() {
    return ProtoReflectionService.newInstance().bindService();
  }

  private ServerServiceDefinition kv(RequestHandler handler, GrpcOptions grpcOptions) {
    List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    methods.add(RpcMethods.HELLO);
    methods.add(Multiplex.METHOD);
    methods.add(RpcMethods.WATCH);
    RpcMethods.ALL.forEach(rpc -> methods.add(rpc.method()));
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(ProtoService.KV.describe(methods))
            .addMethod(RpcMethods.HELLO, hello)
            .addMethod(Multiplex.METHOD, multiplex)
            .addMethod(RpcMethods.WATCH, watches);
    RpcMethods.ALL.forEach(rpc -> service.addMethod(method(rpc, handler, grpcOptions)));
    return service.build();
  }

  private <Q extends Message, A extends Message> ServerMethodDefinition<Q, A> method(
      RpcMethod<?, Q, A> rpc, RequestHandler handler, GrpcOptions grpcOptions) {
    return ServerMethodDefinition.create(
        rpc.method(), new RpcHandler<>(rpc, handler, inFlight, grpcOptions));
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
    stopAccepting();
    hello.drain();
    watches.drain();
    multiplex.drain();
    server.stopListening();
    boolean all = inFlight.awaitNone(timeout.toNanos());
    if (all) {
      server.awaitGracefulClose();
    }
    close();
    return all;
  }

  @Override
  public void close() {
    stopAccepting();
    server.close();
  }

  private void stopAccepting() {
    if (inFlight.drain()) {
      health.enterTerminalState();
    }
  }
}
