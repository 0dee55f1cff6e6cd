package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests response streams: flow control, and early termination by either side. */
abstract class StreamTck extends TransportSuite {
  private static final int PAGE_BYTES = 64 << 10;
  private static final int MANY_PAGES = 1_024;

  /** How much a transport may buffer in the client, the server and the OS together. */
  private static final int READ_AHEAD_BYTES = 24 << 20;

  private final BlockingQueue<PageSource> sources = new LinkedBlockingQueue<>();

  StreamTck(TransportTck kit) {
    super(kit);
  }

  /** Makes the server respond to scans with this many pages, and echo other requests. */
  private void servePages(int pages, Bytes value) {
    node.handleWith((context, request, responder) -> {
      if (request.type() == RequestType.SCAN) {
        PageSource source = new PageSource(responder, pages, value);
        sources.add(source);
        source.start();
      } else {
        TestNode.echo(context, request, responder);
      }
    });
  }

  /** Makes the server queue scans for the test, and echo other requests. */
  private void queueScans() {
    node.handleWith((context, request, responder) -> {
      if (request.type() == RequestType.SCAN) {
        node.keep(context, request, responder);
      } else {
        TestNode.echo(context, request, responder);
      }
    });
  }

  private PageSource source() throws InterruptedException {
    PageSource source = sources.poll(Awaits.patienceSeconds(), TimeUnit.SECONDS);
    assertThat(source).as("scan request received by the server").isNotNull();
    return source;
  }

  private static void assertPages(List<Response> pages, int count) {
    List<Long> numbers = pages.stream().map(PageSource::numberOf).toList();
    for (int i = 0; i < numbers.size(); i++) {
      assertThat(numbers.get(i)).as("page %s", i + 1).isEqualTo(i + 1);
    }
    assertThat(numbers).as("pages").hasSize(count);
  }

  @Test
  void pagesRequestedOneByOneArriveInOrder() throws Exception {
    servePages(200, Bytes.utf8("v"));
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), scan(), probe);
    for (int page = 1; page < 200; page++) {
      probe.awaitAnswers(page);
      call.request(1);
    }
    assertPages(probe.all(), 200);
  }

  @Test
  void allPagesArriveWithUnboundedDemand() throws Exception {
    for (int pages : new int[] {1, 2, 3, 100}) {
      servePages(pages, Bytes.utf8("v"));
      CallProbe probe = newProbe();
      Call call = connection.call(within(LONG), scan(), probe);
      call.request(Integer.MAX_VALUE);
      call.request(Integer.MAX_VALUE);
      assertPages(probe.all(), pages);
    }
  }

  @Test
  void streamDeliveryRespectsDemandEvenIfTheServerIgnoresIt() throws Exception {
    queueScans();
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), scan(), probe);
    Responder responder = node.next().responder();
    for (int page = 1; page <= 10; page++) {
      responder.answer(PageSource.page(page, page < 10, Bytes.EMPTY), page == 10);
    }
    int requested = 1;
    for (int more : new int[] {1, 3, 2}) {
      probe.awaitAnswers(requested);
      roundTrips(connection);
      assertThat(probe.count()).as("responses after requesting %s", requested).isEqualTo(requested);
      call.request(more);
      requested += more;
    }
    call.request(100);
    assertPages(probe.all(), 10);
  }

  @Test
  void aSlowReaderAppliesBackpressure() throws Exception {
    servePages(MANY_PAGES, UnsafeBytes.wrap(new byte[PAGE_BYTES]));
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), scan(), probe);
    PageSource source = source();
    probe.awaitAnswers(1);
    Awaits.until("backpressure to stop the server", source::isStalled);
    roundTrips(connection);
    assertThat(source.sent() * (long) PAGE_BYTES)
        .as("bytes sent to a client that requested one page")
        .isLessThanOrEqualTo(READ_AHEAD_BYTES);
    assertThat(probe.count()).as("responses").isEqualTo(1);
    assertUsable(connect(client, listener.endpoint()));
    for (int requested = 1; requested < MANY_PAGES; requested += 31) {
      probe.awaitAnswers(requested);
      call.request(31);
    }
    assertPages(probe.all(), MANY_PAGES);
  }

  @Test
  void manyStreamsOnOneConnectionEachKeepTheirOrder() throws Exception {
    servePages(50, Bytes.utf8("v"));
    List<CallProbe> probe = new ArrayList<>();
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      probe.add(newProbe());
      calls.add(connection.call(within(LONG), scan(), probe.get(i)));
    }
    for (int page = 1; page < 50; page++) {
      for (int i = 0; i < 20; i++) {
        probe.get(i).awaitAnswers(page);
        calls.get(i).request(1);
      }
    }
    for (CallProbe each : probe) {
      assertPages(each.all(), 50);
    }
  }

  @Test
  void streamDeliversAllPagesWhenTheServerPausesBetweenThem() throws Exception {
    queueScans();
    CallProbe probe = newProbe();
    connection.call(within(LONG), scan(), probe).request(20);
    Responder responder = node.next().responder();
    for (int page = 1; page <= 20; page++) {
      responder.answer(PageSource.page(page, page < 20, Bytes.EMPTY), page == 20);
      probe.awaitAnswers(page);
      roundTrips(connection);
    }
    assertPages(probe.all(), 20);
  }

  @Test
  void aCancelledStreamDeliversNoMorePages() throws Exception {
    servePages(MANY_PAGES, UnsafeBytes.wrap(new byte[PAGE_BYTES]));
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), scan(), probe);
    call.request(2);
    probe.awaitAnswers(3);
    call.cancel();
    assertFailed(probe.failure(), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    call.request(100);
    roundTrips(connection);
    assertThat(probe.count()).as("responses").isEqualTo(3);
    assertThat(connection.callsUnderWay()).isZero();
  }

  @Test
  void theServerSeesWhenAStreamIsCancelled() throws Exception {
    queueScans();
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), scan(), probe);
    Responder responder = node.next().responder();
    responder.answer(PageSource.page(1, true, Bytes.EMPTY), false);
    probe.awaitAnswers(1);
    call.cancel();
    Awaits.until("the server to see the cancellation", responder::isCancelled);
    responder.answer(PageSource.page(2, false, Bytes.EMPTY), true);
    roundTrips(connection);
    assertFailed(probe.failure(), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
  }

  @Test
  void serverReadyCallbackRunsWhenABackpressuredStreamIsCancelled() throws Exception {
    queueScans();
    Call call = connection.call(within(LONG), scan(), newProbe());
    assertWokenBy(call::cancel);
  }

  @Test
  void serverReadyCallbackRunsWhenABackpressuredStreamLosesItsConnection() throws Exception {
    queueScans();
    Connection other = connect(client, listener.endpoint());
    other.call(within(LONG), scan(), newProbe());
    assertWokenBy(other::close);
  }

  private void assertWokenBy(Runnable end) throws Exception {
    Responder responder = node.next().responder();
    AtomicBoolean wokenByCancellation = new AtomicBoolean();
    responder.onReady(() -> {
      if (responder.isCancelled() && !responder.isReady()) {
        wokenByCancellation.set(true);
      }
    });
    responder.answer(PageSource.page(1, true, Bytes.EMPTY), false);
    assertThat(responder.isReady()).as("isReady() without client demand").isFalse();
    end.run();
    Awaits.until("onReady to signal the cancellation", wokenByCancellation::get);
  }

  @Test
  void aStreamDeliversEarlierPagesBeforeAMidStreamFailure() throws Exception {
    queueScans();
    CallProbe probe = newProbe();
    connection.call(within(LONG), scan(), probe).request(10);
    Responder responder = node.next().responder();
    for (int page = 1; page <= 3; page++) {
      responder.answer(PageSource.page(page, true, Bytes.EMPTY), false);
    }
    responder.fail(KvException.notApplied(ErrorCode.DAMAGED, "page 4 is damaged"));
    KvException failure = probe.failure();
    assertFailed(failure, ErrorCode.DAMAGED, Outcome.NOT_APPLIED);
    assertThat(failure).hasMessage("page 4 is damaged");
    assertThat(probe.count()).as("pages before the failure").isEqualTo(3);
    assertUsable(connection);
  }

  @Test
  void aStreamMayFailBeforeItsFirstResponse() throws Exception {
    node.handleWith((context, request, responder) ->
        responder.fail(KvException.notApplied(ErrorCode.NOT_FOUND, "no such keyspace")));
    assertFailed(call(scan()).failure(), ErrorCode.NOT_FOUND, Outcome.NOT_APPLIED);
    assertUsable(connection);
  }

  @Test
  void aStreamFailsWhenEitherSideClosesTheConnection() throws Exception {
    servePages(MANY_PAGES, UnsafeBytes.wrap(new byte[PAGE_BYTES]));
    Connection other = connect(client, listener.endpoint());
    CallProbe probe = newProbe();
    other.call(within(LONG), scan(), probe).request(2);
    probe.awaitAnswers(3);
    other.close();
    assertFailed(probe.failure(), ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    CallProbe lost = newProbe();
    connection.call(within(LONG), scan(), lost).request(2);
    lost.awaitAnswers(3);
    listener.close();
    assertFailed(lost.failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }
}
