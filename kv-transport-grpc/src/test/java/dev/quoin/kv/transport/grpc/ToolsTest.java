package dev.quoin.kv.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.peer.LinkHandler;
import dev.quoin.kv.transport.grpc.v1.PingRequest;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the health and reflection services, which load balancers and grpcurl use. */
final class ToolsTest {
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));
  private static final String SERVICE = "quoin.kv.v1.Kv";

  /** These tasks block on each other, and the common pool may have too few threads for that. */
  private static final Executor THREADS = Platform.system().scheduler()::execute;

  @Test
  void grpcHealthCheckReportsServingUntilTheNodeDrains() throws Exception {
    CompletableFuture<Responder> held = new CompletableFuture<>();
    try (Listener listener =
            GrpcTransport.server()
                .listen(ANY_PORT, (context, request, responder) -> held.complete(responder));
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      HealthCheckRequest request = HealthCheckRequest.newBuilder().setService(SERVICE).build();
      HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(client.channel());
      assertThat(health.check(request).getStatus()).isEqualTo(ServingStatus.SERVING);
      assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
          .isEqualTo(ServingStatus.SERVING);
      Iterator<HealthCheckResponse> watch = health.watch(request);
      assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);

      CompletableFuture<Object> call =
          CompletableFuture.supplyAsync(
              () -> client.call(PingRequest.getDefaultInstance()), THREADS);
      Responder responder = held.get(30, TimeUnit.SECONDS);
      CompletableFuture<Boolean> drained =
          CompletableFuture.supplyAsync(() -> listener.drain(Duration.ofSeconds(30)), THREADS);
      assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(drained).isNotDone();
      responder.answer(Response.Done.INSTANCE, true);
      assertThat(call.get(30, TimeUnit.SECONDS)).isNotNull();
      assertThat(drained.get(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  @Tag("integration")
  void grpcConnectionUsedOnlyForHealthChecksStaysOpenPastTheHandshakeTimeout() throws Exception {
    ListenOptions shortTimeouts = ANY_PORT.timeouts(Duration.ofMillis(500), Duration.ofMillis(500));
    try (Listener listener = GrpcTransport.server().listen(shortTimeouts, new StoreNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      Iterator<HealthCheckResponse> watch =
          HealthGrpc.newBlockingStub(client.channel())
              .watch(HealthCheckRequest.newBuilder().setService(SERVICE).build());
      assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
      for (int i = 0; i < 3; i++) {
        try (Socket idle =
            new Socket(InetAddress.getLoopbackAddress(), listener.endpoint().port())) {
          assertThat(idle.getInputStream().readAllBytes())
              .as("bytes received until the close")
              .isNotNull();
        }
      }
      Awaits.until("the idle connections are closed", () -> listener.connections() == 1);
      assertThat(listener.drain(Duration.ofSeconds(30))).isTrue();
      assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    }
  }

  @Test
  void serverReflectionListsTheServicesAndReturnsTheProtoFile() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      assertThat(
              reflect(client, ServerReflectionRequest.newBuilder().setListServices(""))
                  .getListServicesResponse()
                  .getServiceList())
          .extracting(ServiceResponse::getName)
          .contains(SERVICE, "grpc.health.v1.Health", "grpc.reflection.v1alpha.ServerReflection");
      byte[] file =
          reflect(client, ServerReflectionRequest.newBuilder().setFileContainingSymbol(SERVICE))
              .getFileDescriptorResponse()
              .getFileDescriptorProto(0)
              .toByteArray();
      assertThat(com.google.protobuf.DescriptorProtos.FileDescriptorProto.parseFrom(file))
          .isEqualTo(dev.quoin.kv.transport.grpc.v1.KvProto.getDescriptor().toProto());
    }
  }

  private static ServerReflectionResponse reflect(
      ForeignClient client, ServerReflectionRequest.Builder request) throws Exception {
    CompletableFuture<ServerReflectionResponse> answer = new CompletableFuture<>();
    StreamObserver<ServerReflectionRequest> requests =
        ServerReflectionGrpc.newStub(client.channel())
            .serverReflectionInfo(
                new StreamObserver<>() {
                  @Override
                  public void onNext(ServerReflectionResponse response) {
                    answer.complete(response);
                  }

                  @Override
                  public void onError(Throwable failure) {
                    answer.completeExceptionally(failure);
                  }

                  @Override
                  public void onCompleted() {}
                });
    requests.onNext(request.build());
    requests.onCompleted();
    return answer.get(30, TimeUnit.SECONDS);
  }

  @Test
  void unknownRpcMethodFailsWithAnUnimplementedError() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      StatusRuntimeException failure =
          catchThrowableOfType(
              StatusRuntimeException.class,
              () ->
                  ClientCalls.blockingUnaryCall(
                      client.channel(),
                      LinkHandler.METHOD.toBuilder()
                          .setType(io.grpc.MethodDescriptor.MethodType.UNARY)
                          .build(),
                      CallOptions.DEFAULT,
                      dev.quoin.kv.transport.grpc.v1.PeerMessage.getDefaultInstance()));
      assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    }
  }
}
