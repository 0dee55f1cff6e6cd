package dev.quoin.kv.consensus.raft.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RaftLoopTest {
  private static final long MILLI = 1_000_000;

  private final FakeClock clock = new FakeClock();
  private final List<Throwable> halts = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  private final RaftLoop loop = loop(10);

  private RaftLoop loop(int scale) {
    return loop(scale, new MemoryLog());
  }

  private RaftLoop loop(int scale, Barrier barrier) {
    Outbox discarding =
        new Outbox() {
          @Override
          public void send(
              io.microraft.RaftEndpoint target, io.microraft.model.message.RaftMessage message) {}

          @Override
          public void flush() {}

          @Override
          public boolean isReachable(io.microraft.RaftEndpoint target) {
            return false;
          }
        };
    return new RaftLoop(clock, scale, barrier, Runnable::run, discarding, halts::add);
  }

  private static long seconds(long count) {
    return Duration.ofSeconds(count).toNanos();
  }

  @Test
  void raftEventLoopRunsTasksInSubmissionOrderIncludingNestedTasks() {
    loop.execute(() -> {
      ran.add("one");
      loop.execute(() -> ran.add("three"));
      ran.add("two");
    });
    assertThat(ran).isEmpty();
    assertThat(loop.nanosUntilWork()).isZero();
    assertThat(loop.runTurn()).isTrue();
    assertThat(ran).containsExactly("one", "two", "three");
    assertThat(loop.runTurn()).isFalse();
    assertThat(loop.nanosUntilWork()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void raftEventLoopRunsDueTimersDespiteABacklogOfTasks() {
    loop.execute(() -> loop.schedule(() -> ran.add("timer"), 0, false));
    for (int i = 0; i < 5_000; i++) {
      loop.execute(() -> ran.add("task"));
    }
    loop.runTurn();
    assertThat(ran).hasSizeLessThan(5_000);
    int after = ran.size();
    loop.runTurn();
    assertThat(ran).hasSizeLessThan(5_000);
    for (int turn = 0; turn < 5; turn++) {
      loop.runTurn();
    }
    assertThat(ran).hasSize(5_001).contains("timer");
    assertThat(ran.indexOf("timer")).as("due from the first turn on").isLessThan(2 * after);
  }

  @Test
  void timeScaleOfTenMakesTheRaftClockAndTimersRunTenTimesFaster() {
    assertThatThrownBy(() -> loop(0)).hasMessageContaining("0 (expected: >= 1)");
    long began = loop.raftClock().millis();
    clock.advance(Duration.ofMillis(300));
    assertThat(loop.raftClock().millis() - began).isEqualTo(3_000);
    loop.schedule(() -> ran.add("exact"), seconds(1) + 7 * MILLI, false);
    loop.runTurn();
    assertThat(loop.nanosUntilWork()).isEqualTo(100_700_000);
    clock.advance(Duration.ofNanos(100_699_999));
    loop.runTurn();
    assertThat(ran).isEmpty();
    clock.advance(Duration.ofNanos(1));
    loop.runTurn();
    assertThat(ran).containsExactly("exact");
  }

  @Test
  void periodicRaftTimersStartedCloseTogetherFireTogetherAndDoNotDrift() {
    clock.advance(Duration.ofMillis(40));
    loop.schedule(() -> ran.add("first"), seconds(1), true);
    loop.runTurn();
    clock.advance(Duration.ofMillis(9));
    loop.schedule(() -> ran.add("second"), seconds(1), true);
    loop.runTurn();
    clock.advance(Duration.ofNanos(loop.nanosUntilWork()));
    loop.runTurn();
    assertThat(ran).containsExactly("first", "second");
    // The timer runs slightly late, but its next run is still one period after the last.
    clock.advance(Duration.ofMillis(1));
    loop.schedule(() -> ran.add("third"), seconds(1), true);
    loop.runTurn();
    assertThat(loop.nanosUntilWork()).isEqualTo(99 * MILLI);
  }

  @Test
  void haltedRaftEventLoopRunsNoTasksOrTimers() {
    loop.schedule(() -> ran.add("timer"), 0, false);
    loop.runTurn();
    loop.execute(() -> ran.add("before"));
    loop.halt(new IllegalStateException("enough"));
    loop.halt(new IllegalStateException("again"));
    loop.execute(() -> ran.add("after"));
    clock.advance(Duration.ofSeconds(1));
    assertThat(loop.runTurn()).isFalse();
    assertThat(ran).isEmpty();
    assertThat(halts).singleElement().hasToString("java.lang.IllegalStateException: enough");
    assertThat(loop.haltedBy()).hasMessage("enough");
  }

  /** MicroRaft reports the failure to the proposer and continues, so the loop must detect it. */
  @Test
  void failedLogWriteHaltsTheRaftEventLoop() {
    AtomicBoolean failed = new AtomicBoolean();
    Barrier log =
        new Barrier() {
          @Override
          public long written() {
            if (failed.get()) {
              throw new IllegalStateException("the disk is full");
            }
            return 0;
          }

          @Override
          public void sync() {}
        };
    RaftLoop writing = loop(10, log);
    writing.execute(() -> ran.add("healthy"));
    writing.runTurn();
    assertThat(writing.haltedBy()).isNull();
    writing.execute(() -> failed.set(true));
    writing.runTurn();
    assertThat(writing.haltedBy()).hasMessage("the disk is full");
  }

  @Test
  void raftEventLoopSignalsAWakeUpOnlyForTasksSubmittedFromOutsideTheLoop() {
    loop.onWork(() -> ran.add("wake"));
    loop.execute(() -> loop.execute(() -> ran.add("own")));
    assertThat(ran).containsExactly("wake");
    loop.runTurn();
    assertThat(ran).containsExactly("wake", "own");
  }

  @Test
  void groupOptionsRejectInvalidLimits() {
    assertThatThrownBy(() -> new GroupOptions(10_000, 0, 250))
        .hasMessage("maxPending: 0 (expected: >= 1)");
    assertThatThrownBy(() -> new GroupOptions(1_000, 10, 100))
        .hasMessageContaining("maxPerRequest: 100 (expected: >= 1 and < snapshotEvery / 10 = 100");
    assertThat(GroupOptions.defaults().snapshotEvery(100).maxPerRequest()).isEqualTo(9);
  }
}
