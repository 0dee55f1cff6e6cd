package dev.quoin.kv.transport.grpc.server;

import static dev.quoin.kv.transport.grpc.ForeignClient.utf8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.ForeignClient;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.mapping.Authorization;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import dev.quoin.kv.transport.grpc.v1.CallParts;
import dev.quoin.kv.transport.grpc.v1.CountRequest;
import dev.quoin.kv.transport.grpc.v1.GetRequest;
import dev.quoin.kv.transport.grpc.v1.GetResponse;
import dev.quoin.kv.transport.grpc.v1.KeyRange;
import dev.quoin.kv.transport.grpc.v1.PutRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node's side of the Multiplex stream, as a client in another language sees it. */
@Tag("extended")
final class MultiplexStreamTest {
  private static final int LIMIT = 2 << 20;
  private static final int VALUE = 100_000;
  private static final long LONG_MILLIS = 600_000;
  private static final Response WRITTEN = new Response.Written(new Version(1, 0));

  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private volatile boolean loginEnded;
  private final RequestHandler node =
      new RequestHandler() {
        @Override
        public void handle(RequestContext context, Request request, Responder responder) {
          arrivals.add(new Arrival(context, request, responder));
        }

        @Override
        public boolean asksForIdentity() {
          return true;
        }

        @Override
        public CompletableFuture<Identity> identify(Credentials credentials, String client) {
          return loginEnded
              ? CompletableFuture.failedFuture(
                  KvException.notApplied(ErrorCode.UNAUTHENTICATED, "the login has ended"))
              : CompletableFuture.completedFuture(credentials::name);
        }
      };
  private final MemoryBudget budget = new MemoryBudget(LIMIT);
  private final GrpcListener listener =
      new GrpcListener(
          ListenOptions.at(new Endpoint("127.0.0.1", 0)), GrpcOptions.defaults(), node, budget);
  private final ForeignClient client = ForeignClient.withWindow(listener.endpoint(), VALUE / 2);

  /** A stream whose client reads nothing until {@link #read} is called. */
  private final class Stream extends ClientCall.Listener<CallParts> {
    final ClientCall<CallParts, CallParts> call =
        client.channel().newCall(Multiplex.METHOD, CallOptions.DEFAULT);
    final BlockingQueue<CallPart> parts = new LinkedBlockingQueue<>();
    final CompletableFuture<Optional<KvException>> end = new CompletableFuture<>();

    Stream() {
      Metadata headers = new Metadata();
      Authorization.put(headers, Authorization.text(new Credentials("alice", "secret")));
      call.start(this, headers);
    }

    Stream read() {
      call.request(Integer.MAX_VALUE);
      return this;
    }

    void send(CallPart... sent) {
      call.sendMessage(CallParts.newBuilder().addAllParts(List.of(sent)).build());
    }

    CallPart next() throws InterruptedException {
      return requireNonNull(parts.poll(30, TimeUnit.SECONDS));
    }

    void assertNextFails(long id, ErrorCode code, Outcome outcome) throws InterruptedException {
      CallPart part = next();
      assertThat(part.getId()).isEqualTo(id);
      assertThat(part.hasFailure()).isTrue();
      assertFailure(Multiplex.failure(part), code, outcome);
    }

    void assertEnds(ErrorCode code, Outcome outcome) throws Exception {
      assertFailure(end.get(30, TimeUnit.SECONDS).orElseThrow(), code, outcome);
    }

    @Override
    public void onMessage(CallParts message) {
      parts.addAll(message.getPartsList());
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      KvException reported = StatusMapping.read(trailers);
      if (status.isOk() || reported != null) {
        end.complete(Optional.ofNullable(reported));
      } else {
        end.completeExceptionally(status.asException());
      }
    }
  }

  @AfterEach
  void close() throws Exception {
    client.close();
    Awaits.until("all memory is released", () -> budget.taken() == 0);
    listener.close();
  }

  private static void assertFailure(KvException failure, ErrorCode code, Outcome outcome) {
    assertThat(failure.code()).as("%s", failure).isEqualTo(code);
    assertThat(failure.outcome()).as("%s", failure).isEqualTo(outcome);
  }

  private static CallPart part(long id, String method, Message request) {
    return CallPart.newBuilder()
        .setId(id)
        .setMethod(method)
        .setMessage(request.toByteString())
        .setTimeoutMillis(LONG_MILLIS)
        .build();
  }

  private static CallPart get(long id) {
    return part(id, "Get", GetRequest.newBuilder().setKey(utf8("k")).build());
  }

  private static CallPart put(long id, int bytes) {
    ByteString value = ByteString.copyFrom(new byte[bytes]);
    return part(id, "Put", PutRequest.newBuilder().setKey(utf8("k")).setValue(value).build());
  }

  private static Response found(int bytes) {
    Bytes value = Bytes.utf8("v".repeat(bytes));
    return new Response.Found(new Entry(Bytes.utf8("k"), value, new Version(1, 0)));
  }

  private Responder arrived() throws InterruptedException {
    return requireNonNull(arrivals.poll(30, TimeUnit.SECONDS)).responder();
  }

  @Test
  void aMalformedCallFailsAlone() throws Exception {
    Stream stream = new Stream().read();
    KeyRange contradictory = KeyRange.newBuilder().setPrefix(utf8("a")).setEnd(utf8("b")).build();
    stream.send(
        get(1).toBuilder().setMessage(ByteString.copyFrom(new byte[] {-1})).build(),
        get(2).toBuilder().setMethod("Unknown").build(),
        get(3).toBuilder().setMethod("Scan").build(),
        part(4, "Count", CountRequest.newBuilder().setRange(contradictory).build()),
        get(5));
    stream.assertNextFails(1, ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    stream.assertNextFails(2, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    stream.assertNextFails(3, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    stream.assertNextFails(4, ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    arrived().answer(found(3), true);
    assertThat(GetResponse.parseFrom(stream.next().getMessage()).getEntry().getValue())
        .isEqualTo(utf8("vvv"));
  }

  @Test
  void aMalformedMessageEndsTheStreamWithTheOutcomeOfItsUnansweredCalls() throws Exception {
    Stream empty = new Stream().read();
    empty.send();
    empty.assertEnds(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    Stream oversized = new Stream().read();
    oversized.send(put(1, Multiplex.MAX_MESSAGE_BYTES));
    oversized.assertEnds(ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    Stream repeating = new Stream().read();
    repeating.send(put(1, 1));
    Responder write = arrived();
    repeating.send(get(1));
    repeating.assertEnds(ErrorCode.INVALID_ARGUMENT, Outcome.IN_DOUBT);
    Awaits.until("the write is cancelled", write::isCancelled);
    assertThat(arrivals).isEmpty();
  }

  @Test
  void aLargeResponseTakesTurnsWithLaterOnes() throws Exception {
    Stream stream = new Stream();
    stream.send(get(1), get(2));
    arrived().answer(found(1_500_000), true);
    arrived().answer(found(1), true);
    stream.read();
    List<Long> finished = new ArrayList<>();
    ByteString large = ByteString.EMPTY;
    while (finished.size() < 2) {
      CallPart part = stream.next();
      large = part.getId() == 1 ? large.concat(part.getMessage()) : large;
      if (!part.getMore()) {
        finished.add(part.getId());
      }
    }
    assertThat(finished).containsExactly(2L, 1L);
    assertThat(GetResponse.parseFrom(large).getEntry().getValue().size()).isEqualTo(1_500_000);
  }

  @Test
  @Timeout(120)
  void readsWhoseResponsesHaveNoRoomAreRepeatedWhileOtherCallsPass() throws Exception {
    Stream stream = new Stream();
    int reads = 100;
    stream.send(put(0, 1));
    stream.send(LongStream.rangeClosed(1, reads).mapToObj(id -> get(id)).toArray(CallPart[]::new));
    Responder write = arrived();
    List<Responder> responders = new ArrayList<>();
    for (int i = 0; i < reads; i++) {
      responders.add(arrived());
    }
    assertThat(responders).allMatch(Responder::isSheddable);
    responders.forEach(read -> read.answer(found(VALUE), true));
    write.answer(WRITTEN, true);
    assertThat(budget.taken()).isBetween(LIMIT / 4L, LIMIT * 3L / 4);
    stream.send(get(reads + 1));
    Responder small = arrived();
    assertThat(small.isSheddable()).as("while the client sets the pace").isFalse();
    small.answer(found(1), true);

    stream.read();
    List<Long> answered = new ArrayList<>();
    while (answered.size() < reads + 2) {
      for (Arrival again; (again = arrivals.poll()) != null; ) {
        assertThat(again.responder()).isIn(responders).matches(read -> !read.isSheddable());
        again.responder().answer(found(VALUE), true);
      }
      CallPart part = stream.parts.poll(1, TimeUnit.MILLISECONDS);
      if (part != null && !part.getMore()) {
        assertThat(part.hasFailure()).isFalse();
        answered.add(part.getId());
      }
    }
    assertThat(answered.subList(0, reads / 2)).contains(0L, reads + 1L);
    Awaits.until("the idle stream holds no buffers", () -> budget.taken() < 4_096);
  }

  @Test
  void anUnreadResponseIsReleasedAtItsDeadline() throws Exception {
    Stream stream = new Stream();
    stream.send(get(1), get(2).toBuilder().setTimeoutMillis(1_000).build());
    arrived().answer(found(VALUE), true);
    arrived().answer(found(1_500_000), true);
    Awaits.until("the large response is released", () -> budget.taken() < 3 * VALUE);
    stream.read();
    CallPart last;
    do {
      last = stream.next();
    } while (last.getId() == 1 || last.getMore());
    assertFailure(Multiplex.failure(last), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
  }

  @Test
  void theNodeEnforcesDeadlinesItself() throws Exception {
    Stream stream = new Stream().read();
    stream.send(
        put(1, 1).toBuilder().setTimeoutMillis(50).build(),
        get(2).toBuilder().setTimeoutMillis(-1).build(),
        get(3).toBuilder().clearTimeoutMillis().build());
    stream.assertNextFails(1, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    Awaits.until("the write is cancelled", arrived()::isCancelled);
    assertThat(arrived().isCancelled()).as("with the largest timeout").isFalse();
    assertThat(arrived().isCancelled()).as("with the default timeout").isFalse();
  }

  @Test
  void aFloodOfRequestsIsRejectedCallByCall() throws Exception {
    Stream stream = new Stream().read();
    int writes = 100;
    for (int id = 1; id <= writes; id++) {
      stream.send(put(id, VALUE));
    }
    Awaits.until(
        "all are admitted or rejected", () -> arrivals.size() + stream.parts.size() == writes);
    assertThat(arrivals.size()).isBetween(1, LIMIT / VALUE);
    while (!stream.parts.isEmpty()) {
      assertFailure(Multiplex.failure(stream.next()), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    }
    while (!arrivals.isEmpty()) {
      arrived().answer(WRITTEN, true);
      assertThat(stream.next().hasFailure()).isFalse();
    }
    assertThat(stream.end).isNotDone();
  }

  @Test
  void aClientThatFloodsWithoutReadingIsDisconnected() throws Exception {
    Stream stream = new Stream();
    stream.send(get(-1));
    // This response exhausts the flow control window, so the node cannot even end the stream.
    arrived().answer(found(VALUE), true);
    // A round trip on the same connection, so that the response is sent before the flood.
    Stream other = new Stream().read();
    other.send();
    other.assertEnds(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    for (long first = 0; first < 20_000; first += 1_000) {
      stream.send(
          LongStream.range(first, first + 1_000)
              .mapToObj(id -> CallPart.newBuilder().setId(id).setTimeoutMillis(LONG_MILLIS).build())
              .toArray(CallPart[]::new));
    }
    Awaits.until(
        "the connection is closed",
        () -> {
          // A reservation that fails is counted for a moment.
          assertThat(budget.taken()).isLessThan(LIMIT + LIMIT / 4 + VALUE);
          return listener.connections() == 0;
        });
  }

  @Test
  void everyMessageIsAuthenticated() throws Exception {
    Stream stream = new Stream().read();
    stream.send(put(1, 1));
    Responder admitted = arrived();
    assertThat(admitted.identity().name()).isEqualTo("alice");
    loginEnded = true;
    stream.send(put(2, 1), get(3));
    stream.assertNextFails(2, ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED);
    stream.assertNextFails(3, ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED);
    assertThat(arrivals).isEmpty();
    admitted.answer(WRITTEN, true);
    assertThat(stream.next().hasFailure()).isFalse();
  }

  @Test
  void aHalfClosedStreamEndsAfterItsLastResponse() throws Exception {
    Stream stream = new Stream().read();
    stream.send(get(1), get(2), CallPart.newBuilder().setId(2).setCancel(true).build());
    stream.call.halfClose();
    arrived().answer(found(1), true);
    assertThat(stream.end.get(30, TimeUnit.SECONDS)).isEmpty();
    assertThat(stream.parts).extracting(CallPart::getId).containsExactly(1L);
  }

  @Test
  void aDrainingNodeRejectsNewCallsAndEndsEachStreamAfterItsLastResponse() throws Exception {
    Stream idle = new Stream().read();
    Stream busy = new Stream().read();
    busy.send(put(1, 1));
    Responder write = arrived();
    CompletableFuture<Boolean> drained =
        CompletableFuture.supplyAsync(() -> listener.drain(Duration.ofSeconds(30)));
    idle.assertEnds(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    busy.send(put(2, 1));
    busy.assertNextFails(2, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    write.answer(WRITTEN, true);
    assertThat(busy.next().hasFailure()).isFalse();
    busy.assertEnds(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(drained.get(30, TimeUnit.SECONDS)).isTrue();
  }
}
