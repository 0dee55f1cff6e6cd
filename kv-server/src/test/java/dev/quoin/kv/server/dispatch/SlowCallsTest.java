package dev.quoin.kv.server.dispatch;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SlowCallsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final FakeClock clock = new FakeClock();
  private final SlowCalls slow = new SlowCalls(clock);

  private void ended(Request request, @Nullable ErrorCode failure, long nanos) {
    slow.ended(request, new FakeResponder(), failure, nanos, clock.nanos());
  }

  private static Request get(Bytes key) {
    return new Request.Get("k", key, ReadOptions.DEFAULT);
  }

  @Test
  void slowCallLogKeepsOnlyTheSlowestCallsInDescendingOrderOfDuration() {
    int all = 3 * SlowCalls.KEPT;
    for (int i = 1; i <= all; i++) {
      // Records the durations in a shuffled order.
      ended(get(utf8("a")), null, i * 7 % (all + 1));
    }
    assertThat(slow.slowest())
        .extracting(SlowCall::nanos)
        .hasSize(SlowCalls.KEPT)
        .startsWith((long) all, all - 1L)
        .endsWith(all - SlowCalls.KEPT + 1L);
  }

  @Test
  void slowCallsExpireAfterTheRetentionPeriod() {
    ended(get(utf8("old")), null, 1_000);
    clock.advance(MINUTE.multipliedBy(6));
    ended(get(utf8("new")), null, 10);
    assertThat(slow.slowest()).extracting(SlowCall::key).containsExactly(utf8("old"), utf8("new"));
    clock.advance(MINUTE.multipliedBy(6));
    assertThat(slow.slowest()).extracting(SlowCall::key).containsExactly(utf8("new"));
    clock.advance(MINUTE.multipliedBy(11));
    assertThat(slow.slowest()).isEmpty();
  }

  @Test
  void slowCallRecordsTruncateTheKeyAndOmitTheValue() {
    ended(
        new Request.Put("k", Bytes.copyOf(new byte[400]), utf8("secret"), PutOptions.ALWAYS),
        ErrorCode.NO_SPACE,
        3);
    ended(new Request.Count("c", KeyRange.all()), null, 2);
    ended(new Request.Many(List.of(get(utf8("a")), get(utf8("b")))), null, 1);
    ended(new Request.Describe(), null, 5);
    long now = clock.wallMillis();
    assertThat(slow.slowest())
        .containsExactly(
            new SlowCall(now, 3, "", "", "put", "k", Bytes.copyOf(new byte[256]), "no_space"),
            new SlowCall(now, 2, "", "", "count", "c", null, "ok"),
            new SlowCall(now, 1, "", "", "many", "k", null, "ok"));
  }

  @Test
  void transactionsSnapshotReadsAndLoadsAreRecordedButWatchesAreNot() {
    Bytes key = utf8("a");
    ended(new Request.Watch("k", KeyRange.all(), Bytes.EMPTY, false, 9), null, 5);
    ended(new Request.Transact(List.of(), List.of(get(key)), List.of()), null, 4);
    ended(new Request.ReadSnapshot(key, new Request.Count("c", KeyRange.all())), null, 3);
    ended(new Request.Load("k", key), null, 2);
    ended(new Request.Many(List.of()), null, 1);
    long now = clock.wallMillis();
    assertThat(slow.slowest())
        .containsExactly(
            new SlowCall(now, 4, "", "", "transact", "k", key, "ok"),
            new SlowCall(now, 3, "", "", "read_snapshot", "c", null, "ok"),
            new SlowCall(now, 2, "", "", "load", "k", key, "ok"),
            new SlowCall(now, 1, "", "", "many", "", null, "ok"));
  }
}
