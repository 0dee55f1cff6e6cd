package dev.quoin.kv.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.WriteResults.WriteRoom;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WriteResultsTest {
  /** The largest result of one shard. Four of them fill the room. */
  private static final int BYTES = 256 << 10;

  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final Map<Runnable, Long> timers = new HashMap<>();
  private final List<WriteRoom> started = new ArrayList<>();
  private final List<KvException> failures = new ArrayList<>();
  private long nowNanos;
  private final WriteResults results =
      new WriteResults(
          () -> 4 * BYTES,
          new Clock() {
            @Override
            public long nanos() {
              return nowNanos;
            }

            @Override
            public long wallMillis() {
              return 0;
            }
          },
          (task, delay) -> {
            timers.put(task, nowNanos + delay.toNanos());
            return () -> timers.remove(task);
          });

  private void advance(Duration time) {
    nowNanos += time.toNanos();
    for (Runnable task : List.copyOf(timers.keySet())) {
      if (timers.getOrDefault(task, Long.MAX_VALUE) <= nowNanos) {
        timers.remove(task);
        task.run();
      }
    }
  }

  private void start(int writes) {
    for (int i = 0; i < writes; i++) {
      WriteRoom room = results.newRoom();
      if (room.tryAcquire()) {
        started.add(room);
      } else {
        room.await(TIMEOUT.toNanos(), () -> started.add(room), failures::add);
      }
    }
  }

  private void completeSmallWrites() {
    for (int i = 0; i < 100; i++) {
      start(1);
      WriteRoom room = started.remove(0);
      room.settle(100);
      room.release();
    }
  }

  @Test
  void writesStartOnlyAsEarlierResultsAreConsumed() {
    start(10);
    List.copyOf(started).forEach(room -> room.settle(BYTES));
    advance(Duration.ofMinutes(1));
    assertThat(started).hasSize(4);

    started.get(0).release();
    started.get(0).release();
    assertThat(started).hasSize(5);
  }

  @Test
  void smallResultsThatWaitDelayNoWrite() {
    start(1_000);
    for (int i = 0; i < 1_000; i++) {
      started.get(i).settle(100);
      results.admit();
    }
    assertThat(started).hasSize(1_000);
  }

  @Test
  void largeResultsAfterSmallOnesTakeAtMostTwiceTheLimit() {
    completeSmallWrites();
    start(100);

    for (int i = 0; i < started.size(); i++) {
      started.get(i).settle(BYTES);
      results.admit();
    }
    assertThat(started).hasSize(8);
  }

  @Test
  void stalledWritesDoNotKeepOutOthersWhileResultsAreSmall() {
    completeSmallWrites();
    start(9);
    assertThat(started).hasSize(8);

    advance(Duration.ofSeconds(1));
    assertThat(started).hasSize(9);
  }

  @Test
  void writeThatTimesOutWhileItWaitsIsNotAppliedAndNeverStarts() {
    start(5);

    advance(TIMEOUT);
    List.copyOf(started).forEach(WriteRoom::release);

    assertThat(started).hasSize(4);
    assertThat(failures).extracting(KvException::code).containsExactly(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(failures.get(0).outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  @Test
  void writesThatFailAsTheyStartDoNotOverflowTheStack() {
    start(4);
    List<WriteRoom> ended = new ArrayList<>();
    for (int i = 0; i < 50_000; i++) {
      WriteRoom room = results.newRoom();
      room.await(
          TIMEOUT.toNanos(),
          () -> {
            ended.add(room);
            room.release();
          },
          failures::add);
    }

    started.get(0).release();
    assertThat(ended).hasSize(50_000);
  }
}
