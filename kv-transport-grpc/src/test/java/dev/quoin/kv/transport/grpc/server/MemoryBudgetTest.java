package dev.quoin.kv.transport.grpc.server;

import static dev.quoin.kv.transport.grpc.ForeignClient.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.ForeignClient;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.StoreNode;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.v1.GetRequest;
import dev.quoin.kv.transport.grpc.v1.GetResponse;
import dev.quoin.kv.transport.grpc.v1.PutRequest;
import dev.quoin.kv.transport.grpc.v1.PutResponse;
import dev.quoin.kv.transport.grpc.v1.ScanRequest;
import dev.quoin.kv.transport.grpc.v1.ScanResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Memory is reserved before it is allocated, and one connection cannot starve the others. */
final class MemoryBudgetTest {
  private static final int LIMIT = 2 << 20;
  private static final int VALUE = 100_000;
  private static final int CALLS = 200;
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));

  private final MemoryBudget budget = new MemoryBudget(LIMIT);
  private final GrpcListener listener =
      new GrpcListener(
          ANY_PORT,
          GrpcOptions.defaults().defaultTimeout(Duration.ofSeconds(1)),
          new StoreNode(),
          budget);

  @AfterEach
  void close() {
    listener.close();
  }

  @Test
  void connectionGetsItsFairShareOfMemoryEvenIfAnotherUsedTheWholeBudget() {
    MemoryBudget.Account greedy = budget.openAccount();
    assertThat(greedy.tryReserve(LIMIT)).isTrue();
    assertThat(greedy.tryReserve(1)).isFalse();
    MemoryBudget.Account modest = budget.openAccount();
    assertThat(modest.tryReserve(LIMIT / 2)).isTrue();
    assertThat(modest.tryReserve(1)).isFalse();
    greedy.release(LIMIT);
    assertThat(modest.tryReserve(1)).isTrue();
    modest.release(LIMIT / 2 + 1);
    assertThat(budget.taken()).isZero();
  }

  private static void put(ForeignClient client) {
    PutRequest.Builder large = PutRequest.newBuilder().setKey(utf8("large"));
    PutResponse written = client.call(large.setValue(ByteString.copyFrom(new byte[VALUE])).build());
    assertThat(written.hasVersion()).isTrue();
  }

  @Test
  void clientThatReadsNoResponsesWaitsForRoomWithoutAffectingOthers() throws Exception {
    // A response that fits the flow control window leaves the server even if it is never read.
    try (ForeignClient modest = new ForeignClient(listener.endpoint());
        ForeignClient greedy = ForeignClient.withWindow(listener.endpoint(), VALUE / 2)) {
      put(modest);
      Queue<Status.Code> statuses = new ConcurrentLinkedQueue<>();
      List<ClientCall<ScanRequest, ScanResponse>> unread = new ArrayList<>();
      for (int i = 0; i < CALLS; i++) {
        unread.add(begin(greedy, statuses));
      }
      Awaits.until("the connection has used up its room", () -> budget.taken() > LIMIT / 2);
      GetResponse read = modest.call(GetRequest.newBuilder().setKey(utf8("large")).build());
      assertThat(read.getEntry().getValue().size()).isEqualTo(VALUE);
      assertThat(budget.taken()).isLessThan(LIMIT);

      unread.forEach(call -> call.request(2));
      Awaits.until("all calls end", () -> statuses.size() == CALLS);
      assertThat(statuses).containsOnly(Status.Code.OK);
      Awaits.until("all memory is released", () -> budget.taken() == 0);
    }
  }

  /** Starts a scan without requesting any response. */
  @SuppressWarnings("unchecked")
  private static ClientCall<ScanRequest, ScanResponse> begin(
      ForeignClient client, Queue<Status.Code> statuses) {
    MethodDescriptor<?, ?> scan =
        RpcMethods.ALL.stream()
            .map(RpcMethod::method)
            .filter(method -> "Scan".equals(method.getBareMethodName()))
            .findFirst()
            .orElseThrow();
    ClientCall<ScanRequest, ScanResponse> call =
        client
            .channel()
            .newCall(
                (MethodDescriptor<ScanRequest, ScanResponse>) scan,
                // Outlasts the test, unlike the default timeout of the listener.
                CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.MINUTES));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            statuses.add(status.getCode());
          }
        },
        new Metadata());
    call.sendMessage(ScanRequest.getDefaultInstance());
    call.halfClose();
    return call;
  }

  @Test
  void secondRequestMessageCancelsAUnaryCall() throws Exception {
    try (ForeignClient client = new ForeignClient(listener.endpoint())) {
      CompletableFuture<Status.Code> end = new CompletableFuture<>();
      ClientCall<PutRequest, PutResponse> call =
          client
              .channel()
              .newCall(
                  putAsBidiStream(), CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS));
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              end.complete(status.getCode());
            }
          },
          new Metadata());
      call.sendMessage(PutRequest.getDefaultInstance());
      call.sendMessage(PutRequest.getDefaultInstance());
      assertThat(end.get(30, TimeUnit.SECONDS)).isEqualTo(Status.Code.CANCELLED);
      Awaits.until("all memory is released", () -> budget.taken() == 0);
    }
  }

  @SuppressWarnings("unchecked")
  private static MethodDescriptor<PutRequest, PutResponse> putAsBidiStream() {
    return ((MethodDescriptor<PutRequest, PutResponse>)
            RpcMethods.of(new Request.Put("k", Bytes.EMPTY, Bytes.EMPTY, PutOptions.ALWAYS))
                .method())
        .toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
  }

  @Test
  @Tag("integration")
  void incompleteRequestsUseBoundedMemoryAndReleaseItOnTimeout() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    try (ForeignClient modest = new ForeignClient(listener.endpoint())) {
      put(modest);
      byte[] beginning =
          new Http2Bytes()
              .raw(Http2Bytes.callOfLength("/quoin.kv.v1.Kv/Put", 10 * VALUE))
              .frame(Http2Bytes.DATA, 0, 1, new byte[16_000])
              .frame(Http2Bytes.DATA, 0, 1, new byte[16_000])
              .frame(Http2Bytes.DATA, 0, 1, new byte[16_000])
              .toByteArray();
      for (int i = 0; i < CALLS; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.endpoint().port());
        sockets.add(socket);
        socket.getOutputStream().write(beginning);
      }
      Awaits.until("all connections are accepted", () -> listener.connections() == CALLS + 1);
      assertThat(budget.taken()).isBetween(1L, 2L * LIMIT);
      Awaits.until("the requests time out", () -> budget.taken() == 0);
      put(modest);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }
}
