package dev.quoin.kv.transport.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.grpc.Calls;
import dev.quoin.kv.transport.grpc.ForeignClient;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.StoreNode;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.v1.ManyRequest;
import dev.quoin.kv.transport.grpc.v1.PutRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Malformed input may close its own connection, but must not affect the node or other clients. */
final class FuzzTest {
  private static final int ROUNDS = Seeds.rounds(300);
  private static final ListenOptions ANY_PORT =
      ListenOptions.at(new Endpoint("127.0.0.1", 0))
          .timeouts(Duration.ofSeconds(5), Duration.ofSeconds(5));

  private final SplittableRandom random = new SplittableRandom(Seeds.next("grpc fuzz"));
  private Listener listener;
  private ClientTransport client;
  private Connection healthy;

  @BeforeEach
  void open() throws Exception {
    listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
    client = GrpcTransport.client();
    healthy = client.connect(listener.endpoint(), Duration.ofSeconds(30)).get(30, TimeUnit.SECONDS);
    assertHealthyClientIsServed();
  }

  @AfterEach
  void close() throws Exception {
    assertHealthyClientIsServed();
    healthy.close();
    client.close();
    assertThat(listener.drain(Duration.ofSeconds(20))).as("no call is still in flight").isTrue();
  }

  private void assertHealthyClientIsServed() throws Exception {
    CompletableFuture<Response> answer =
        Calls.start(healthy, new Request.Get("default", Bytes.utf8("k"), ReadOptions.DEFAULT));
    assertThat(answer.get(30, TimeUnit.SECONDS)).isEqualTo(Response.Found.NOTHING);
  }

  /** Returns a descriptor for the method that sends and receives raw bytes. */
  private static MethodDescriptor<byte[], byte[]> raw(RpcMethod<?, ?, ?> rpc) {
    MethodDescriptor.Marshaller<byte[]> bytes =
        new MethodDescriptor.Marshaller<>() {
          @Override
          public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
          }

          @Override
          public byte[] parse(InputStream stream) {
            try {
              return stream.readAllBytes();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        };
    return MethodDescriptor.<byte[], byte[]>newBuilder(bytes, bytes)
        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
        .setFullMethodName(rpc.method().getFullMethodName())
        .build();
  }

  @Test
  void malformedProtobufMessageFailsOnlyItsOwnCall() throws Exception {
    byte[] valid =
        ManyRequest.newBuilder()
            .addOperations(
                ManyRequest.Operation.newBuilder()
                    .setPut(
                        PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("broken"))
                            .setValue(ByteString.copyFrom(new byte[300]))))
            .build()
            .toByteArray();
    int refused = 0;
    try (ForeignClient foreign = new ForeignClient(listener.endpoint())) {
      for (int round = 0; round < ROUNDS; round++) {
        byte[] message = round % 2 == 0 ? mutated(valid) : noise(random.nextInt(200));
        RpcMethod<?, ?, ?> rpc = RpcMethods.ALL.get(random.nextInt(RpcMethods.ALL.size()));
        try {
          ClientCalls.blockingServerStreamingCall(
                  foreign.channel(),
                  raw(rpc),
                  CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                  message)
              .forEachRemaining(answer -> assertThat(answer).isNotNull());
        } catch (StatusRuntimeException e) {
          assertThat(e.getStatus().getCode())
              .as("%s of %s", e.getStatus(), rpc.method().getFullMethodName())
              // Some messages are valid by chance, but need a feature that this node lacks.
              .isIn(Status.Code.INVALID_ARGUMENT, Status.Code.UNIMPLEMENTED);
          refused++;
        }
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void deeplyNestedProtobufMessageIsRejected() throws Exception {
    ByteString.Output deep = ByteString.newOutput();
    for (int i = 0; i < 10_000; i++) {
      // The start-group tag of an unknown field, never closed.
      deep.write(0x7B);
    }
    try (ForeignClient foreign = new ForeignClient(listener.endpoint())) {
      StatusRuntimeException failure =
          org.assertj.core.api.Assertions.catchThrowableOfType(
              StatusRuntimeException.class,
              () ->
                  ClientCalls.blockingServerStreamingCall(
                          foreign.channel(),
                          raw(RpcMethods.of(new Request.Ping())),
                          CallOptions.DEFAULT,
                          deep.toByteString().toByteArray())
                      .hasNext());
      assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }
  }

  @Test
  void grpcServerDoesNotPreallocateMemoryForADeclaredMessageLength() throws Exception {
    long before = used();
    for (int i = 0; i < 50; i++) {
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.endpoint().port());
      socket.getOutputStream().write(Http2Bytes.callOfLength("/quoin.kv.v1.Kv/Put", 19 << 20));
      socket.close();
    }
    assertHealthyClientIsServed();
    assertThat(used() - before).as("heap growth in bytes").isLessThan(300L << 20);
  }

  private static long used() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Changes a few bytes and may truncate the message. */
  private byte[] mutated(byte[] valid) {
    int length = random.nextBoolean() ? valid.length : random.nextInt(valid.length);
    byte[] bytes = java.util.Arrays.copyOf(valid, length);
    for (int changes = random.nextInt(5); changes > 0 && length > 0; changes--) {
      bytes[random.nextInt(length)] = (byte) random.nextInt();
    }
    return bytes;
  }
}
