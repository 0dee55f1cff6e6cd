package dev.quoin.kv.transport.grpc.server;

import static dev.quoin.kv.transport.grpc.ForeignClient.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.ForeignClient;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.StoreNode;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.v1.WatchRequest;
import dev.quoin.kv.transport.grpc.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the streaming watch method with a third-party client. */
final class WatchTest {
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));
  private static final int VALUE_BYTES = 256 << 10;

  /** The number of responses that gRPC and the sockets may buffer. */
  private static final int MAX_AHEAD = 60;

  private final AtomicInteger polls = new AtomicInteger();

  private static Response changes(int first, int count, int valueBytes) {
    List<Response.Changed> changes = new ArrayList<>();
    for (int position = first; position < first + count; position++) {
      Bytes value = position % 2 == 0 ? null : Bytes.copyOf(new byte[valueBytes]);
      changes.add(
          new Response.Changed(
              position, Bytes.utf8("k" + position), value, new Version(position, 0), 7, value));
    }
    int last = first + count - 1;
    return new Response.Changes(3, List.of(new Response.Changes.Part(1, last, changes)));
  }

  private static long position(Request request) {
    return WatchToken.decode(((Request.Watch) request).token()).positions().index(1);
  }

  private static Iterator<WatchResponse> watch(ForeignClient client, WatchRequest request) {
    return ClientCalls.blockingServerStreamingCall(
        client.channel(), RpcMethods.WATCH, CallOptions.DEFAULT, request);
  }

  @Test
  void watchStreamsEveryChangeWithATokenThatResumesAfterIt() throws Exception {
    RequestHandler node =
        (context, request, responder) -> {
          long from = position(request);
          if (from < 2_500) {
            responder.answer(changes((int) from + 1, 2_500 - (int) from, 1), true);
          } else if (from == 2_500 && polls.incrementAndGet() == 1) {
            responder.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "not now"));
          } else {
            responder.fail(KvException.notApplied(ErrorCode.HISTORY_GONE, "too late"));
          }
        };
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, node);
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      Iterator<WatchResponse> stream = watch(client, WatchRequest.getDefaultInstance());
      List<WatchResponse.Change> seen = new ArrayList<>();
      String token = "";
      while (seen.size() < 2_500) {
        WatchResponse message = stream.next();
        seen.addAll(message.getChangesList());
        token = message.getToken();
        assertThat(seen.getLast().getToken()).isEqualTo(token);
      }
      assertThat(seen.get(0).getKey()).isEqualTo(utf8("k1"));
      assertThat(seen.get(0).getTimeMillis()).isEqualTo(7);
      assertThat(seen.get(0).hasPrevious()).isTrue();
      assertThat(seen.get(1).hasValue()).isFalse();
      StatusRuntimeException gone =
          catchThrowableOfType(StatusRuntimeException.class, stream::hasNext);
      assertThat(gone.getStatus().getCode()).isEqualTo(Status.Code.OUT_OF_RANGE);
      assertThat(ForeignClient.errorInfo(gone).getReason()).isEqualTo("HISTORY_GONE");
      assertThat(polls.get()).isEqualTo(2);

      WatchRequest rest = WatchRequest.newBuilder().setToken(seen.get(2_498).getToken()).build();
      assertThat(watch(client, rest).next().getChangesList()).containsExactly(seen.get(2_499));
    }
  }

  @Test
  void watchWithAnInvalidTokenOrRangeIsRejected() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      for (WatchRequest request :
          List.of(
              WatchRequest.newBuilder().setToken("*").build(),
              WatchRequest.newBuilder()
                  .setRange(
                      dev.quoin.kv.transport.grpc.v1.KeyRange.newBuilder()
                          .setPrefix(utf8("a"))
                          .setEnd(utf8("b")))
                  .build())) {
        Iterator<WatchResponse> stream = watch(client, request);
        assertThat(
                catchThrowableOfType(StatusRuntimeException.class, stream::hasNext)
                    .getStatus()
                    .getCode())
            .isEqualTo(Status.Code.INVALID_ARGUMENT);
      }
    }
  }

  @Test
  void watchFetchesChangesOnlyAsFastAsTheClientReads() throws Exception {
    RequestHandler node =
        (context, request, responder) -> {
          // A stream that lasts also probes its shards, which must not use up a change.
          if (request instanceof Request.Watch) {
            responder.answer(changes(polls.incrementAndGet() * 2 - 1, 1, VALUE_BYTES), true);
          }
        };
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, node);
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      Iterator<WatchResponse> stream = watch(client, WatchRequest.getDefaultInstance());
      for (int received = 1; received <= 200; received++) {
        assertThat(stream.next().getChanges(0).getKey()).isEqualTo(utf8("k" + (received * 2 - 1)));
        assertThat(polls.get()).isBetween(received, received + MAX_AHEAD);
      }
    }
  }

  private void answerOnce(RequestContext context, Request request, Responder responder) {
    if (polls.incrementAndGet() == 1) {
      responder.answer(changes(1, 1, 1), true);
    }
  }

  @Test
  void drainEndsAWatchWithARetryableUnavailableStatus() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, this::answerOnce);
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      Iterator<WatchResponse> stream = watch(client, WatchRequest.getDefaultInstance());
      stream.next();
      assertThat(listener.drain(Duration.ofSeconds(30))).isTrue();
      StatusRuntimeException failure =
          catchThrowableOfType(StatusRuntimeException.class, stream::hasNext);
      assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(ForeignClient.hasRetryInfo(failure)).isTrue();
    }
  }

  @Test
  void watchStopsPollingWhenTheClientCancels() throws Exception {
    List<Responder> waiting = new ArrayList<>();
    RequestHandler node =
        (context, request, responder) -> {
          synchronized (waiting) {
            waiting.add(responder);
          }
          answerOnce(context, request, responder);
        };
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, node);
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      try (CancellableContext caller = Context.current().withCancellation()) {
        caller.run(() -> watch(client, WatchRequest.getDefaultInstance()).next());
        Awaits.until("the node waits for a change", () -> polls.get() == 2);
      }
      Responder last;
      synchronized (waiting) {
        last = waiting.get(1);
      }
      Awaits.until("the node sees the cancellation", last::isCancelled);
      last.answer(changes(2, 1, 1), true);
      assertThat(polls.get()).isEqualTo(2);
    }
  }
}
