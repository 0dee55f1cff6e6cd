package dev.quoin.kv.transport.grpc.client;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.Calls;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.mapping.ProtoService;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.v1.HelloRequest;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A node of the first release would apply newer requests only in part, so it must get none. */
final class FirstReleaseTest {
  @Test
  void clientRejectsRequestsThatAnOlderServerDoesNotSupport() throws Exception {
    Server node =
        NettyServerBuilder.forAddress(new InetSocketAddress("localhost", 0))
            .addService(
                ServerServiceDefinition.builder(ProtoService.KV.describe(List.of(RpcMethods.HELLO)))
                    .addMethod(
                        RpcMethods.HELLO,
                        ServerCalls.<HelloRequest, HelloResponse>asyncServerStreamingCall(
                            (hello, responses) ->
                                responses.onNext(
                                    HelloResponse.newBuilder()
                                        .setMaxRequestBytes(1 << 20)
                                        .build())))
                    .build())
            .build()
            .start();
    try (ClientTransport client = GrpcTransport.client()) {
      Connection connection =
          client
              .connect(new Endpoint("localhost", node.getPort()), Duration.ofSeconds(10))
              .get(10, TimeUnit.SECONDS);
      PutOptions expiring = PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1));
      Request put = new Request.Put("default", utf8("a"), utf8("1"), expiring);
      for (Request request :
          List.of(
              put,
              new Request.Many(List.of(put)),
              new Request.Update("default", utf8("a"), new Edit.Increment(1)),
              new Request.Transact(
                  List.of(),
                  List.of(new Request.Put("default", utf8("a"), utf8("1"), PutOptions.ALWAYS)),
                  List.of()))) {
        KvException failure = failure(connection, request);
        assertThat(failure.code()).isEqualTo(ErrorCode.UNSUPPORTED);
        assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      }
    } finally {
      node.shutdownNow();
    }
  }

  private static KvException failure(Connection connection, Request request) throws Exception {
    Throwable failure =
        Calls.start(connection, request).handle((response, e) -> e).get(10, TimeUnit.SECONDS);
    assertThat(failure).as("failure of %s", request).isInstanceOf(KvException.class);
    return (KvException) failure;
  }
}
