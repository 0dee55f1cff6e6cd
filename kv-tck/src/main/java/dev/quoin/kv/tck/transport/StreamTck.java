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

/** Streams of answers: no faster than they are read, and ended early by either side. */
abstract class StreamTck extends TransportSuite {
  private static final int PAGE_BYTES = 64 << 10;
  private static final int MANY_PAGES = 1_024;

  /** What a wire may have read ahead, in the buffers of both ends and of the system between. */
  private static final int READ_AHEAD_BYTES = 24 << 20;

  private final BlockingQueue<PageSource> sources = new LinkedBlockingQueue<>();

  StreamTck(TransportTck kit) {
    super(kit);
  }

  /** Has scans answered with this many pages, and all else echoed. */
  private void serves(int pages, Bytes value) {
    node.does(
        (context, request, responder) -> {
          if (RequestType.of(request) == RequestType.SCAN) {
            PageSource source = new PageSource(responder, pages, value);
            sources.add(source);
            source.start();
          } else {
            TestNode.echo(context, request, responder);
          }
        });
  }

  /** Has scans handed to the test, and all else echoed. */
  private void keepsScans() {
    node.does(
        (context, request, responder) -> {
          if (RequestType.of(request) == RequestType.SCAN) {
            node.keep(context, request, responder);
          } else {
            TestNode.echo(context, request, responder);
          }
        });
  }

  private PageSource source() throws InterruptedException {
    PageSource source = sources.poll(Awaits.patienceSeconds(), TimeUnit.SECONDS);
    assertThat(source).as("a scan that arrives").isNotNull();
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
  void pagesComeOneByOneInTheirOrder() throws Exception {
    serves(200, Bytes.utf8("v"));
    Heard heard = newHeard();
    Call call = connection.call(within(LONG), scan(), heard);
    for (int page = 1; page < 200; page++) {
      heard.awaitAnswers(page);
      call.request(1);
    }
    assertPages(heard.all(), 200);
  }

  @Test
  void allPagesComeWhereAllAreLetCome() throws Exception {
    for (int pages : new int[] {1, 2, 3, 100}) {
      serves(pages, Bytes.utf8("v"));
      Heard heard = newHeard();
      Call call = connection.call(within(LONG), scan(), heard);
      call.request(Integer.MAX_VALUE);
      call.request(Integer.MAX_VALUE);
      assertPages(heard.all(), pages);
    }
  }

  @Test
  void noMoreComesThanWasLetEvenFromANodeInAHurry() throws Exception {
    keepsScans();
    Heard heard = newHeard();
    Call call = connection.call(within(LONG), scan(), heard);
    Responder responder = node.next().responder();
    for (int page = 1; page <= 10; page++) {
      responder.answer(PageSource.page(page, page < 10, Bytes.EMPTY), page == 10);
    }
    int let = 1;
    for (int more : new int[] {1, 3, 2}) {
      heard.awaitAnswers(let);
      roundTrips(connection);
      assertThat(heard.count()).as("answers of the %s that were let come", let).isEqualTo(let);
      call.request(more);
      let += more;
    }
    call.request(100);
    assertPages(heard.all(), 10);
  }

  @Test
  void aSlowReaderStopsTheNode() throws Exception {
    serves(MANY_PAGES, UnsafeBytes.wrap(new byte[PAGE_BYTES]));
    Heard heard = newHeard();
    Call call = connection.call(within(LONG), scan(), heard);
    PageSource source = source();
    heard.awaitAnswers(1);
    Awaits.until("the node stops", source::isStalled);
    roundTrips(connection);
    assertThat(source.sent() * (long) PAGE_BYTES)
        .as("bytes that a node sent to a caller that took one page")
        .isLessThanOrEqualTo(READ_AHEAD_BYTES);
    assertThat(heard.count()).as("answers").isEqualTo(1);
    assertUsable(connect(client, listener.endpoint()));
    for (int let = 1; let < MANY_PAGES; let += 31) {
      heard.awaitAnswers(let);
      call.request(31);
    }
    assertPages(heard.all(), MANY_PAGES);
  }

  @Test
  void manyStreamsOnOneConnectionEachKeepTheirOrder() throws Exception {
    serves(50, Bytes.utf8("v"));
    List<Heard> heard = new ArrayList<>();
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      heard.add(newHeard());
      calls.add(connection.call(within(LONG), scan(), heard.get(i)));
    }
    for (int page = 1; page < 50; page++) {
      for (int i = 0; i < 20; i++) {
        heard.get(i).awaitAnswers(page);
        calls.get(i).request(1);
      }
    }
    for (Heard each : heard) {
      assertPages(each.all(), 50);
    }
  }

  @Test
  void aNodeMayTakeItsTimeBetweenAnswers() throws Exception {
    keepsScans();
    Heard heard = newHeard();
    connection.call(within(LONG), scan(), heard).request(20);
    Responder responder = node.next().responder();
    for (int page = 1; page <= 20; page++) {
      responder.answer(PageSource.page(page, page < 20, Bytes.EMPTY), page == 20);
      heard.awaitAnswers(page);
      roundTrips(connection);
    }
    assertPages(heard.all(), 20);
  }

  @Test
  void aStreamThatIsCancelledStops() throws Exception {
    serves(MANY_PAGES, UnsafeBytes.wrap(new byte[PAGE_BYTES]));
    Heard heard = newHeard();
    Call call = connection.call(within(LONG), scan(), heard);
    call.request(2);
    heard.awaitAnswers(3);
    call.cancel();
    assertFailed(heard.failure(), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    call.request(100);
    roundTrips(connection);
    assertThat(heard.count()).as("answers").isEqualTo(3);
    assertThat(connection.callsUnderWay()).isZero();
  }

  @Test
  void theNodeIsToldWhenAStreamIsCancelled() throws Exception {
    keepsScans();
    Heard heard = newHeard();
    Call call = connection.call(within(LONG), scan(), heard);
    Responder responder = node.next().responder();
    responder.answer(PageSource.page(1, true, Bytes.EMPTY), false);
    heard.awaitAnswers(1);
    call.cancel();
    Awaits.until("nobody waits any more", responder::isCancelled);
    responder.answer(PageSource.page(2, false, Bytes.EMPTY), true);
    roundTrips(connection);
    assertFailed(heard.failure(), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
  }

  @Test
  void aStreamThatWaitsForRoomIsWokenWhenItIsCancelled() throws Exception {
    keepsScans();
    Call call = connection.call(within(LONG), scan(), newHeard());
    assertWokenBy(call::cancel);
  }

  @Test
  void aStreamThatWaitsForRoomIsWokenWhenItsCallerGoesAway() throws Exception {
    keepsScans();
    Connection other = connect(client, listener.endpoint());
    other.call(within(LONG), scan(), newHeard());
    assertWokenBy(other::close);
  }

  private void assertWokenBy(Runnable end) throws Exception {
    Responder responder = node.next().responder();
    AtomicBoolean wokenForNothing = new AtomicBoolean();
    responder.onReady(
        () -> {
          if (responder.isCancelled() && !responder.isReady()) {
            wokenForNothing.set(true);
          }
        });
    responder.answer(PageSource.page(1, true, Bytes.EMPTY), false);
    assertThat(responder.isReady()).as("room for a page nobody asked for").isFalse();
    end.run();
    Awaits.until("the stream is told that nobody waits any more", wokenForNothing::get);
  }

  @Test
  void aStreamMayFailInTheMiddle() throws Exception {
    keepsScans();
    Heard heard = newHeard();
    connection.call(within(LONG), scan(), heard).request(10);
    Responder responder = node.next().responder();
    for (int page = 1; page <= 3; page++) {
      responder.answer(PageSource.page(page, true, Bytes.EMPTY), false);
    }
    responder.fail(KvException.notApplied(ErrorCode.DAMAGED, "page 4 does not hold"));
    KvException failure = heard.failure();
    assertFailed(failure, ErrorCode.DAMAGED, Outcome.NOT_APPLIED);
    assertThat(failure).hasMessage("page 4 does not hold");
    assertThat(heard.count()).as("pages before the failure").isEqualTo(3);
    assertUsable(connection);
  }

  @Test
  void aStreamMayFailBeforeItsFirstAnswer() throws Exception {
    node.does(
        (context, request, responder) ->
            responder.fail(KvException.notApplied(ErrorCode.NOT_FOUND, "no such keyspace")));
    assertFailed(call(scan()).failure(), ErrorCode.NOT_FOUND, Outcome.NOT_APPLIED);
    assertUsable(connection);
  }

  @Test
  void aStreamEndsWithItsConnection() throws Exception {
    serves(MANY_PAGES, UnsafeBytes.wrap(new byte[PAGE_BYTES]));
    Connection other = connect(client, listener.endpoint());
    Heard heard = newHeard();
    other.call(within(LONG), scan(), heard).request(2);
    heard.awaitAnswers(3);
    other.close();
    assertFailed(heard.failure(), ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    Heard lost = newHeard();
    connection.call(within(LONG), scan(), lost).request(2);
    lost.awaitAnswers(3);
    listener.close();
    assertFailed(lost.failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }
}
