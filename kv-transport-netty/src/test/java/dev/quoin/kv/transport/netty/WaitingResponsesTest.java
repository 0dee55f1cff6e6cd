package dev.quoin.kv.transport.netty;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.netty.codec.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests bursts of calls whose responses are many times the memory of the listener. */
final class WaitingResponsesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int CALLS = 200;
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Request GET = new Request.Get("default", KEY, ReadOptions.DEFAULT);
  private static final Request GET_AND_DELETE =
      new Request.Transact(
          List.of(),
          List.of(GET, new Request.Delete("default", KEY, DeleteOptions.ALWAYS)),
          List.of());
  private static final Response LARGE =
      new Response.Found(new Entry(KEY, Bytes.copyOf(new byte[250_000]), new Version(1, 0)));
  private static final Response MEDIUM =
      new Response.Found(new Entry(KEY, Bytes.copyOf(new byte[17_000]), new Version(1, 0)));
  private static final Response REMOVED =
      new Response.Transacted(
          Response.Transacted.SUCCEEDED, List.of(LARGE, new Response.Counted(1)));

  private final BlockingQueue<Responder> arrivals = new LinkedBlockingQueue<>();
  private volatile Consumer<Responder> node = arrivals::add;
  private final Listener listener =
      NettyTransport.server(NettyOptions.builder().heldBytes(4 << 20).threads(1).build())
          .listen(
              ListenOptions.at(new Endpoint("127.0.0.1", 0))
                  .maxFrameBytes(1 << 20)
                  .timeouts(TIMEOUT, TIMEOUT),
              (context, request, responder) -> node.accept(responder));
  private final ClientTransport client = NettyTransport.client();

  @AfterEach
  void close() {
    client.close();
    listener.close();
  }

  private List<Responder> arrived(int count) throws InterruptedException {
    List<Responder> calls = new ArrayList<>();
    while (calls.size() < count) {
      calls.add(requireNonNull(arrivals.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)));
    }
    return calls;
  }

  /** Answers from now on, and returns the calls that arrive. */
  private List<Responder> answerWith(Response response) {
    List<Responder> calls = new CopyOnWriteArrayList<>();
    node =
        call -> {
          calls.add(call);
          call.answer(response, true);
        };
    return calls;
  }

  private static void readAnswers(RawPeer peer, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      assertThat(peer.skipFrame()).as("kind of frame %s", i).isEqualTo(Frame.ANSWER);
    }
  }

  @Test
  void readsWithoutRoomAreRepeatedAndNeverShedWhileSmallOnesPass() throws Exception {
    try (RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
      peer.send(RawPeer.requestFrames(CALLS + 1, GET));
      List<Responder> large = arrived(CALLS);
      Responder small = arrived(1).get(0);
      List<Responder> repeated = answerWith(LARGE);

      large.forEach(call -> call.answer(LARGE, true));
      small.answer(Response.Found.NOTHING, true);

      readAnswers(peer, CALLS + 1);
      assertThat(repeated)
          .hasSizeGreaterThan(CALLS / 2)
          .doesNotHaveDuplicates()
          .doesNotContain(small)
          .noneMatch(Responder::isSheddable);
    }
  }

  @Test
  void timeSpentOnLargeResponsesOfTheSameConnectionIsNotReportedAsWaiting() throws Exception {
    Clock clock = Platform.system().clock();
    List<Long> arrivedNanos = new CopyOnWriteArrayList<>();
    List<Long> handledNanos = new CopyOnWriteArrayList<>();
    node =
        call -> {
          long now = clock.nanos();
          handledNanos.add(now);
          arrivedNanos.add(now - call.waitedNanos(now));
          call.answer(MEDIUM, true);
        };
    try (RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
      // One more than is dispatched at once.
      peer.send(RawPeer.requestFrames(17, GET));
      readAnswers(peer, 17);
    }
    assertThat(arrivedNanos.get(16) - handledNanos.get(15)).isNotNegative();
  }

  @Test
  void clientThatReadsNothingAndThenLeavesDelaysNoOther() throws Exception {
    Connection other = client.connect(listener.endpoint(), TIMEOUT).get();
    try (RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
      peer.send(RawPeer.requestFrames(CALLS, GET));
      List<Responder> unread = arrived(CALLS);
      answerWith(LARGE);
      unread.forEach(call -> call.answer(LARGE, true));

      assertThat(CallResult.of(other, GET).answer()).isEqualTo(LARGE);
    }
    Awaits.until("the connection is closed", () -> listener.connections() == 1);
    assertThat(CallResult.of(other, GET).answer()).isEqualTo(LARGE);
  }

  @Test
  void writesThatReturnValuesWaitBeforeTheyRunAndLoseNoResponse() throws Exception {
    try (RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
      peer.send(RawPeer.requestFrames(CALLS, GET_AND_DELETE));
      // Half of the listener's memory holds eight of the largest results.
      List<Responder> first = arrived(8);
      assertThat(arrivals).isEmpty();
      List<Responder> later = answerWith(REMOVED);

      first.forEach(call -> call.answer(REMOVED, true));

      readAnswers(peer, CALLS);
      assertThat(later)
          .hasSize(CALLS - first.size())
          .doesNotHaveDuplicates()
          .doesNotContainAnyElementsOf(first);
    }
  }

  @Test
  @Tag("integration")
  void writeWithoutRoomIsRejectedBeforeItsClientTimesOut() throws Exception {
    Connection connection = client.connect(listener.endpoint(), TIMEOUT).get();
    for (int i = 0; i < 8; i++) {
      CallResult.of(connection, GET_AND_DELETE);
    }
    arrived(8);

    KvException failure =
        CallResult.of(connection, GET_AND_DELETE, Duration.ofSeconds(8)).failure();

    assertThat(failure.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(arrivals).isEmpty();
  }
}
