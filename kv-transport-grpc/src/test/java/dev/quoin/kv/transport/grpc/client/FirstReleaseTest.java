package dev.quoin.kv.transport.grpc.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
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
  void clientRefusesANodeThatIsTooOld() throws Exception {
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
      assertThatThrownBy(() ->
              client
                  .connect(new Endpoint("localhost", node.getPort()), Duration.ofSeconds(10))
                  .get(10, TimeUnit.SECONDS))
          .cause()
          .hasMessageContaining(Feature.TOO_OLD)
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
    } finally {
      node.shutdownNow();
    }
  }
}
