package dev.quoin.kv.transport.grpc.client;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.Calls;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.mapping.HelloFeatures;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.ProtoService;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import dev.quoin.kv.transport.grpc.v1.CallParts;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client's side of the Multiplex stream, against a node that the test scripts. */
final class MultiplexClientTest {
  private static final int MAX_RESPONSE_BYTES = 1_000;
  private static final int WINDOW_BYTES = 64 << 10;
  private static final Request PING = new Request.Ping();

  /** Leaves no room for another call in its message, and exhausts the flow control window. */
  private static final Request FULL_MESSAGE = put(Multiplex.MAX_MESSAGE_BYTES - 150);

  private final ClientTransport client =
      GrpcTransport.client(GrpcOptions.defaults().maxFrameBytes(MAX_RESPONSE_BYTES));
  private final BlockingQueue<ServerCall<CallParts, CallParts>> streams =
      new LinkedBlockingQueue<>();
  private final BlockingQueue<CallParts> messages = new LinkedBlockingQueue<>();
  private final BlockingQueue<Message> unaryPuts = new LinkedBlockingQueue<>();
  private volatile boolean announced = true;
  private Server node;

  @BeforeEach
  void startNode() throws Exception {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(ProtoService.KV.name())
            .addMethod(
                RpcMethods.HELLO,
                ServerCalls.asyncServerStreamingCall((hello, responses) ->
                    responses.onNext(
                        HelloFeatures.announce(HelloResponse.newBuilder())
                            .setMaxRequestBytes(1 << 20)
                            .setMultiplex(announced)
                            .build())))
            .addMethod(Multiplex.METHOD, (call, headers) -> opened(call));
    addUnary(service, RpcMethods.of(put(0)).method());
    node =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .flowControlWindow(WINDOW_BYTES)
            .addService(service.build())
            .build()
            .start();
  }

  private <Q extends Message, A> void addUnary(
      ServerServiceDefinition.Builder service, MethodDescriptor<Q, A> method) {
    service.addMethod(
        method, ServerCalls.asyncUnaryCall((request, responses) -> unaryPuts.add(request)));
  }

  private ServerCall.Listener<CallParts> opened(ServerCall<CallParts, CallParts> call) {
    call.sendHeaders(new Metadata());
    streams.add(call);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(CallParts message) {
        messages.add(message);
      }
    };
  }

  @AfterEach
  void close() {
    client.close();
    node.shutdownNow();
  }

  private Connection connect() throws Exception {
    return client
        .connect(new Endpoint("127.0.0.1", node.getPort()), Duration.ofSeconds(30))
        .get(30, TimeUnit.SECONDS);
  }

  private static Request put(int bytes) {
    return new Request.Put("default", utf8("k"), utf8("v".repeat(bytes)), PutOptions.ALWAYS);
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return requireNonNull(queue.poll(30, TimeUnit.SECONDS));
  }

  private ServerCall<CallParts, CallParts> readNextStream() throws InterruptedException {
    ServerCall<CallParts, CallParts> stream = next(streams);
    stream.request(Integer.MAX_VALUE);
    return stream;
  }

  private long nextId() throws InterruptedException {
    return next(messages).getParts(0).getId();
  }

  private static void reply(ServerCall<CallParts, CallParts> stream, CallPart.Builder part) {
    stream.sendMessage(CallParts.newBuilder().addParts(part).build());
  }

  private static void assertFails(CompletableFuture<Response> call, ErrorCode code, Outcome outcome)
      throws Exception {
    assertThat(call.handle((response, e) -> e).get(30, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            KvException.class,
            failure -> {
              assertThat(failure.code()).as("%s", failure).isEqualTo(code);
              assertThat(failure.outcome()).as("%s", failure).isEqualTo(outcome);
            });
  }

  private static Call start(
      Connection connection,
      Duration timeout,
      Request request,
      CompletableFuture<Response> result) {
    return connection.call(
        RequestContext.until(Platform.system().clock().nanos() + timeout.toNanos()),
        request,
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            result.complete(response);
          }

          @Override
          public void failed(KvException failure) {
            result.completeExceptionally(failure);
          }
        });
  }

  @Test
  void smallRequestsUseTheStreamAndLargeOnesTheirOwnRpc() throws Exception {
    Connection connection = connect();
    var _ = Calls.start(connection, put(Multiplex.MAX_MESSAGE_BYTES));
    assertThat(next(unaryPuts).getSerializedSize()).isGreaterThan(Multiplex.MAX_MESSAGE_BYTES);
    var _ = Calls.start(connection, put(200_000));
    readNextStream();
    assertThat(next(messages).getPartsList())
        .extracting(CallPart::getMethod)
        .containsExactly("Put");
    assertThat(unaryPuts).isEmpty();
  }

  @Test
  void aNodeThatDoesNotAnnounceTheStreamGetsUnaryCalls() throws Exception {
    announced = false;
    var _ = Calls.start(connect(), put(1));
    next(unaryPuts);
    assertThat(streams).isEmpty();
  }

  @Test
  void afterAProxyRefusesTheStreamCallsAreUnary() throws Exception {
    Connection connection = connect();
    CompletableFuture<Response> first = Calls.start(connection, put(1));
    next(streams).close(Status.UNIMPLEMENTED, new Metadata());
    assertFails(first, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    var _ = Calls.start(connection, put(1));
    next(unaryPuts);
    assertThat(streams).isEmpty();
  }

  @Test
  void waitingCallsShareAMessageAndThoseThatEndFirstAreNeverSent() throws Exception {
    Connection connection = connect();
    var _ = Calls.start(connection, FULL_MESSAGE);
    Awaits.until("the stream is open", () -> !streams.isEmpty());
    CompletableFuture<Response> cancelled = new CompletableFuture<>();
    CompletableFuture<Response> late = new CompletableFuture<>();
    Call call = start(connection, Duration.ofMinutes(1), put(1), cancelled);
    start(connection, Duration.ofMillis(100), put(1), late);
    List<CompletableFuture<Response>> pings = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      pings.add(Calls.start(connection, PING));
    }
    assertFails(late, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    call.cancel();
    assertFails(cancelled, ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    readNextStream();
    assertThat(next(messages).getPartsCount()).isEqualTo(1);
    assertThat(next(messages).getPartsList())
        .hasSameSizeAs(pings)
        .allMatch(part -> part.getMethod().equals("Ping"));
  }

  @Test
  void callsBeyondTheLimitWaitUntilOneEnds() throws Exception {
    Connection connection = connect();
    for (int i = 0; i < MultiplexStream.MAX_CALLS; i++) {
      var _ = Calls.start(connection, PING);
    }
    ServerCall<CallParts, CallParts> stream = readNextStream();
    int received = 0;
    while (received < MultiplexStream.MAX_CALLS) {
      received += next(messages).getPartsCount();
    }
    CompletableFuture<Response> late = new CompletableFuture<>();
    start(connection, Duration.ofMillis(100), put(1), late);
    var _ = Calls.start(connection, PING);
    assertFails(late, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    reply(stream, CallPart.newBuilder().setId(1));
    assertThat(next(messages).getPartsList())
        .extracting(CallPart::getMethod)
        .containsExactly("Ping");
  }

  @Test
  void aResetStreamFailsItsCallsByWhetherTheyWereSentAndIsOpenedAgain() throws Exception {
    Connection connection = connect();
    CompletableFuture<Response> sent = Calls.start(connection, FULL_MESSAGE);
    ServerCall<CallParts, CallParts> stream = next(streams);
    CompletableFuture<Response> waiting = Calls.start(connection, put(1));
    stream.close(Status.UNAVAILABLE, new Metadata());
    assertFails(sent, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFails(waiting, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    CompletableFuture<Response> ping = Calls.start(connection, PING);
    reply(readNextStream(), CallPart.newBuilder().setId(nextId()));
    assertThat(ping.get(30, TimeUnit.SECONDS)).isEqualTo(Response.Done.INSTANCE);
  }

  @Test
  void theOutcomeOfAFailedStreamAppliesToItsUnansweredWrites() throws Exception {
    Connection connection = connect();
    for (Outcome outcome : List.of(Outcome.NOT_APPLIED, Outcome.IN_DOUBT)) {
      CompletableFuture<Response> write = Calls.start(connection, put(1));
      ServerCall<CallParts, CallParts> stream = readNextStream();
      next(messages);
      CompletableFuture<Response> read = Calls.start(connection, PING);
      next(messages);
      StatusMapping.close(stream, new KvException(ErrorCode.OVERLOADED, outcome, "no memory"));
      assertFails(write, ErrorCode.OVERLOADED, outcome);
      assertFails(read, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    }
  }

  @Test
  void anOversizedOrMalformedResponseFailsAlone() throws Exception {
    Connection connection = connect();
    CompletableFuture<Response> oversized = Calls.start(connection, PING);
    ServerCall<CallParts, CallParts> stream = readNextStream();
    long id = nextId();
    ByteString piece = ByteString.copyFrom(new byte[MAX_RESPONSE_BYTES]);
    for (int i = 0; i < 3; i++) {
      reply(stream, CallPart.newBuilder().setId(id).setMessage(piece).setMore(true));
    }
    assertFails(oversized, ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    assertThat(next(messages).getPartsList())
        .containsExactly(CallPart.newBuilder().setId(id).setCancel(true).build());

    CompletableFuture<Response> malformed = Calls.start(connection, put(1));
    reply(stream, CallPart.newBuilder().setId(nextId()).setMessage(piece));
    assertFails(malformed, ErrorCode.INTERNAL, Outcome.IN_DOUBT);

    CompletableFuture<Response> ping = Calls.start(connection, PING);
    reply(stream, CallPart.newBuilder().setId(nextId()));
    assertThat(ping.get(30, TimeUnit.SECONDS)).isEqualTo(Response.Done.INSTANCE);
  }
}
