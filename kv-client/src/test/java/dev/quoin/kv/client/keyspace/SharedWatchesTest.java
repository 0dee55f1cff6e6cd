package dev.quoin.kv.client.keyspace;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedWatchesTest {
  private static final long GROUP = 1;

  private record Sent(Request.Watch request, Reply reply) {
    long from() {
      return WatchToken.decode(request.token()).positions().index(GROUP);
    }

    void answer(long end, long... positions) {
      List<Response.Changed> changes =
          Arrays.stream(positions)
              .mapToObj(
                  at -> new Response.Changed(at, utf8("k"), null, new Version(at, 0), 0, null))
              .toList();
      reply.answered(new Response.Changes(1, List.of(new Part(GROUP, end, changes))));
    }
  }

  private final VirtualTime time = new VirtualTime(1);
  private final List<Sent> sent = new ArrayList<>();
  private int cancelled;
  private final SharedWatches shared =
      new SharedWatches(
          (context, request, reply) -> {
            sent.add(new Sent((Request.Watch) request, reply));
            return () -> cancelled++;
          },
          time.platform());

  private CompletableFuture<List<Long>> poll(long position) {
    return poll(position, KeyRange.all(), 5_000);
  }

  private CompletableFuture<List<Long>> poll(long position, KeyRange range, int waitMillis) {
    return poll(new ReadToken(Map.of(GROUP, position)), range, waitMillis);
  }

  private CompletableFuture<List<Long>> poll(ReadToken positions, KeyRange range, int waitMillis) {
    Bytes token = new WatchToken(1, positions).encode();
    RequestContext context = RequestContext.until(time.nanos() + (waitMillis + 1_000L) * 1_000_000);
    return new CallFuture<>(
            answer ->
                ((Response.Changes) answer)
                    .parts().get(0).changes().stream().map(Response.Changed::position).toList(),
            Calls.DIRECT)
        .start(reply ->
            shared.call(context, new Request.Watch("k", range, token, false, waitMillis), reply));
  }

  @Test
  void watchesSharingOneRequestEachReceiveOnlyChangesTheyHaveNotSeen() {
    var first = poll(10);
    var same = poll(10);
    var ahead = poll(11);
    sent.remove(0).answer(20, 11, 12);
    assertThat(first).isCompletedWithValue(List.of(11L, 12L));
    assertThat(same).isCompletedWithValue(List.of(11L, 12L));
    assertThat(ahead).isCompletedWithValue(List.of(12L));

    var next = List.of(poll(20), poll(20, KeyRange.all(), 100));
    assertThat(sent).as("the next polls are delayed so that they can share a request").isEmpty();
    time.advance(Duration.ofMillis(1));
    assertThat(sent.get(0).request().waitMillis()).isEqualTo(100);
    sent.remove(0).answer(30, 21);
    assertThat(next).allSatisfy(each -> assertThat(each).isCompletedWithValue(List.of(21L)));
    time.advance(Duration.ofSeconds(1));
    assertThat(sent).as("no watch has polled again").isEmpty();
  }

  @Test
  void watchesWithIncompatiblePositionsRangesOrTimeoutsSendSeparateRequests() {
    var all =
        List.of(
            poll(10),
            poll(9),
            poll(10, KeyRange.prefix(utf8("a")), 5_000),
            poll(10, KeyRange.all(), 100));
    assertThat(sent).hasSameSizeAs(all);
  }

  @Test
  void laggingWatchDoesNotDelayOtherWatches() {
    var slow = poll(10);
    var fast = poll(500);
    sent.remove(0).answer(12, 11, 12);
    assertThat(slow).isCompletedWithValue(List.of(11L, 12L));
    assertThat(fast).isNotDone();
    assertThat(sent).extracting(Sent::from).containsExactly(500L);
  }

  @Test
  void truncatedChangeHistoryFailsOnlyTheWatchesThatNeedIt() {
    var slow = poll(10);
    var fast = poll(500);
    sent.remove(0).reply().failed(KvException.notApplied(ErrorCode.HISTORY_GONE, "gone"));
    sent.remove(0).answer(510, 501);
    ClientFixture.assertFailed(slow, ErrorCode.HISTORY_GONE, Outcome.NOT_APPLIED);
    assertThat(fast).isCompletedWithValue(List.of(501L));
  }

  @Test
  void requestSharedByWatchesIsCancelledOnlyWhenAllOfThemAreCancelled() {
    var first = poll(10);
    var second = poll(10);
    first.cancel(true);
    assertThat(cancelled).isZero();
    assertThat(second).isNotDone();
    second.cancel(true);
    assertThat(cancelled).isOne();
    assertThat(poll(10)).isNotDone();
    assertThat(sent).hasSize(2);
  }

  @Test
  void watchWithTheTokenOfAnotherClusterSendsItsOwnRequest() {
    for (long history = 5; history <= 6; history++) {
      ReadToken positions = new ReadToken(Map.of(GROUP, 10L)).withHistory(history);
      assertThat(poll(positions, KeyRange.all(), 5_000)).isNotDone();
    }
    assertThat(sent).hasSize(2);
  }
}
