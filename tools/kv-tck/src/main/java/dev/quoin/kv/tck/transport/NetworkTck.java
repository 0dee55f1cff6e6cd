package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.fault.Proxy;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests connections through a proxy that fragments, stalls or cuts them. */
abstract class NetworkTck extends TransportSuite {
  private static final Duration STALL = Duration.ofSeconds(2);
  private static final Duration SHORT = stretched(Duration.ofMillis(500));
  private static final int PAGE_BYTES = 64 << 10;

  /** How much the transport and the OS may buffer for a client that reads nothing. */
  private static final int READ_AHEAD_BYTES = 24 << 20;

  private final Proxy.Way way = new Proxy.Way();
  private Proxy proxy;
  private Connection proxied;

  NetworkTck(TransportTck kit) {
    super(kit);
  }

  @Override
  ListenOptions options() {
    return super.options().timeouts(Duration.ofSeconds(20), STALL);
  }

  @BeforeEach
  void connectThroughProxy() throws Exception {
    assumeTrue(kit.isOnSockets(), "the transport does not use sockets");
    proxy = closing(new Proxy(listener.endpoint(), way));
    proxied = connect(client, proxy.endpoint());
    assertUsable(proxied);
    node.queueRequests();
  }

  private CallProbe callThroughProxy(Request request) {
    return call(proxied, within(LONG), request);
  }

  private void assertDisconnected() throws Exception {
    Awaits.until("the client to see the connection as closed", () -> !proxied.isOpen());
    Awaits.until("the server to drop the connection", () -> listener.connections() == 1);
    assertUsable(connection);
  }

  @Test
  void messagesDeliveredByteByByteAreDecoded() throws Exception {
    way.towardsNode().slice(1);
    way.towardsCaller().slice(1);
    node.echoes();
    Connection another = connect(client, proxy.endpoint());
    for (int i = 0; i < 20; i++) {
      Request put =
          new Request.Put("default", key(i), Bytes.utf8("v".repeat(i * 100)), PutOptions.ALWAYS);
      CallProbe onOne = call(proxied, within(LONG), put);
      CallProbe onOther = call(another, within(LONG), read(i));
      assertThat(onOne.answer()).isEqualTo(TestNode.echoOf(put));
      assertThat(onOther.answer()).isEqualTo(TestNode.echoOf(read(i)));
    }
  }

  @Test
  void aConnectionThatIsCutFailsItsCalls() throws Exception {
    CallProbe read = callThroughProxy(read(1));
    CallProbe write = callThroughProxy(write(2));
    TestNode.Arrival readArrival = node.next();
    TestNode.Arrival writeArrival = node.next();
    proxy.cut();
    assertFailed(read.failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(write.failure(), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    Awaits.until("the server to cancel the read", readArrival.responder()::isCancelled);
    Awaits.until("the server to cancel the write", writeArrival.responder()::isCancelled);
    assertDisconnected();
  }

  @Test
  void aTruncatedRequestNeverReachesTheHandler() throws Exception {
    way.towardsNode().cutAfter(100_000);
    Request.Put large =
        new Request.Put("default", key(1), UnsafeBytes.wrap(new byte[1 << 20]), PutOptions.ALWAYS);
    KvException failure = callThroughProxy(large).failure();
    assertThat(failure.code()).as("%s", failure).isEqualTo(ErrorCode.UNAVAILABLE);
    assertDisconnected();
    assertThat(node.queuedRequests()).as("requests that reached the server").isZero();
  }

  @Test
  void stalledResponsesTimeOutAndTheConnectionRecovers() throws Exception {
    way.towardsCaller().hold();
    CallProbe write = call(proxied, within(SHORT), write(1));
    CallProbe read = call(proxied, within(SHORT), read(2));
    CallProbe longTimeout = callThroughProxy(write(3));
    for (int i = 0; i < 3; i++) {
      TestNode.Arrival arrival = node.next();
      arrival.answer(TestNode.echoOf(arrival.request()));
    }
    assertFailed(write.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    assertFailed(read.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(longTimeout.hasEnded()).isFalse();
    way.towardsCaller().resume();
    assertThat(longTimeout.answer()).isEqualTo(TestNode.echoOf(write(3)));
    assertUsable(proxied);
  }

  @Test
  void stalledRequestsTimeOutAndTheConnectionRecovers() throws Exception {
    way.towardsNode().hold();
    CallProbe read = call(proxied, within(SHORT), read(1));
    CallProbe cancelled = newProbe();
    Call call = proxied.call(within(LONG), read(2), cancelled);
    assertFailed(read.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    call.cancel();
    assertFailed(cancelled.failure(), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    way.towardsNode().resume();
    assertUsable(proxied);
  }

  @Test
  void aClientThatStopsReadingGetsBoundedBufferingAndIsDisconnected() throws Exception {
    BlockingQueue<PageSource> sources = new LinkedBlockingQueue<>();
    BlockingQueue<TestNode.Arrival> scans = new LinkedBlockingQueue<>();
    Bytes page = UnsafeBytes.wrap(new byte[PAGE_BYTES]);
    node.handleWith((context, request, responder) -> {
      if (request.type() == RequestType.SCAN) {
        PageSource source = new PageSource(responder, 2_048, page);
        sources.add(source);
        scans.add(new TestNode.Arrival(context, request, responder));
        source.start();
      } else {
        TestNode.echo(context, request, responder);
      }
    });
    way.towardsCaller().hold();
    CallProbe probe = newProbe();
    proxied.call(within(LONG), scan(), probe).request(Integer.MAX_VALUE);
    PageSource source = sources.poll(Awaits.patienceSeconds(), TimeUnit.SECONDS);
    assertThat(source).as("scan request received by the server").isNotNull();
    Awaits.until("backpressure to stop the server", source::isStalled);
    assertThat(source.sent() * (long) PAGE_BYTES)
        .as("bytes sent to a client that reads nothing")
        .isLessThanOrEqualTo(READ_AHEAD_BYTES);
    assertUsable(connection);
    node.queueRequests();
    Awaits.until("the server to cancel the stalled scan", scans.remove().responder()::isCancelled);
    Awaits.until("the server to drop the connection", () -> listener.connections() == 1);
    way.towardsCaller().resume();
    KvException failure = probe.failure();
    assertThat(failure.code()).as("%s", failure).isEqualTo(ErrorCode.UNAVAILABLE);
    assertDisconnected();
  }

  /** The in-flight call may succeed or fail, but it must complete and the connection must close. */
  @Test
  void halfClosingAConnectionEndsItsPendingCallAndDisconnectsIt() throws Exception {
    CallProbe read = callThroughProxy(read(1));
    TestNode.Arrival arrival = node.next();
    proxy.halfClose();
    arrival.answer(TestNode.echoOf(read(1)));
    read.awaitEnd();
    KvException failure = read.failureIfAny();
    if (failure != null) {
      assertFailed(failure, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    }
    assertDisconnected();
  }
}
