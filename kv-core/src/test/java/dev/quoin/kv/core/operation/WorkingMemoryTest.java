package dev.quoin.kv.core.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class WorkingMemoryTest {
  private static final int MIB = 1 << 20;

  private final WorkingMemory memory = new WorkingMemory(MIB);

  private static void assertFails(Runnable call, ErrorCode code) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void oneCallMayExceedTheLimitAndSmallCallsAlwaysFit() {
    WorkingMemory.Reservation within = memory.reserve();
    WorkingMemory.Reservation beyond = memory.reserve();
    within.growTo(MIB);
    beyond.growTo(100L * MIB);

    assertFails(() -> memory.reserve().growTo(100_000), ErrorCode.OVERLOADED);
    assertThat(memory.reserve().tryGrowTo(4_000)).isTrue();
    within.close();
    assertThat(memory.reserve().tryGrowTo(MIB)).isTrue();
    beyond.close();
    beyond.close();
    assertThat(memory.reserve().tryGrowTo(100L * MIB)).isTrue();
    assertThat(memory.reserve().tryGrowTo(100L * MIB)).isFalse();
  }

  @Test
  void callThatOwnsItsThreadWaitsForTheMemory() throws Exception {
    WorkingMemory.Reservation beyond = memory.reserve();
    beyond.growTo(2 * MIB);
    FutureTask<Boolean> grown =
        new FutureTask<>(() -> memory.reserve(Duration.ofHours(1).toNanos()).tryGrowTo(2 * MIB));
    Thread waiter = new Thread(grown);
    waiter.start();

    Awaits.until("the call waits", () -> waiter.getState() == Thread.State.TIMED_WAITING);
    beyond.close();

    assertThat(grown.get()).isTrue();
  }

  @Test
  void tallyAddsUpItsQueriesButNotTheirRetries() {
    ReadTally tally = new ReadTally(memory.reserve(), 1_000);
    ReadMeter one = tally.newMeter();
    ReadMeter other = tally.newMeter();
    one.collected(2, 600);
    one.collected(1, 300);
    one.collected(2, 600);
    other.collected(1, 400);

    assertFails(() -> other.collected(2, 401), ErrorCode.TOO_LARGE);
  }

  @Test
  void tallyAcceptsOneEntryOfAnySizeAndNothingOnceClosed() {
    ReadTally tally = new ReadTally(memory.reserve(), 1_000);
    ReadMeter meter = tally.newMeter();
    meter.collected(1, 5_000);
    tally.close();

    assertFails(() -> meter.collected(1, 5_000), ErrorCode.OVERLOADED);
  }
}
