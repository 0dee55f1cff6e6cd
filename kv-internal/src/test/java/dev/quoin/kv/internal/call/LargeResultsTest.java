package dev.quoin.kv.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LargeResultsTest {
  /** Two results of this size fill the room, and so do four calls. */
  private static final int BYTES = 1 << 20;

  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final long budgetBytes = ProcessMemory.limitBytes();
  private final Queue<Runnable> workers = new ArrayDeque<>();
  private final List<Runnable> timeouts = new ArrayList<>();
  private final List<LargeResults.ReadRoom> repeated = new ArrayList<>();
  private final List<KvException> failures = new ArrayList<>();
  private final Scheduler scheduler =
      new Scheduler() {
        @Override
        public void execute(Runnable task) {
          workers.add(task);
        }

        @Override
        public Cancellable schedule(Runnable task, Duration delay) {
          if (delay.equals(TIMEOUT)) {
            timeouts.add(task);
          }
          return () -> timeouts.remove(task);
        }
      };
  private final AcceptedCalls calls =
      new AcceptedCalls("store", true, Platform.system().withScheduler(scheduler));
  private final LargeResults results = calls.largeResults();

  @BeforeEach
  void lowerBudget() {
    ProcessMemory.setLimitBytes(8L * BYTES);
  }

  @AfterEach
  void restoreBudget() {
    ProcessMemory.setLimitBytes(budgetBytes);
  }

  private static List<Bytes> newValue() {
    return SharedValues.of(Bytes.copyOf(new byte[BYTES]));
  }

  private boolean offer(List<Bytes> value) {
    boolean isHeld = results.tryHold(BYTES, value);
    if (isHeld) {
      results.queue(() -> {}, BYTES, value);
    }
    return isHeld;
  }

  private void fillAndWait(int reads) {
    assertThat(List.of(offer(newValue()), offer(newValue()), offer(newValue())))
        .containsExactly(true, true, false);
    for (int i = 0; i < reads; i++) {
      results.await(BYTES, TIMEOUT.toNanos(), repeated::add, failures::add);
    }
  }

  private void runContinuations() {
    while (!workers.isEmpty()) {
      workers.remove().run();
    }
  }

  @Test
  void waitingReadsAreRepeatedOnlyAsFarAsTheirResultsFit() {
    fillAndWait(3);
    assertThat(repeated).isEmpty();

    runContinuations();
    assertThat(repeated).hasSize(2);
    assertThat(offer(newValue())).as("the room is reserved").isFalse();

    repeated.get(0).complete(() -> {});
    runContinuations();
    assertThat(repeated).hasSize(3);
    assertThat(timeouts).isEmpty();
  }

  @Test
  void waitingReadFailsAtItsDeadlineAndIsNotRepeated() {
    fillAndWait(1);

    timeouts.get(0).run();
    runContinuations();

    assertThat(failures).extracting(KvException::code).containsExactly(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(repeated).isEmpty();
  }

  @Test
  void resultsThatShareAValueCountItOnceUntilTheLastHasRun() {
    List<Bytes> shared = newValue();
    for (int i = 0; i < 250; i++) {
      assertThat(offer(shared)).isTrue();
    }
    assertThat(offer(newValue())).isTrue();
    assertThat(offer(newValue())).isFalse();

    runContinuations();
    fillAndWait(0);
  }

  @Test
  void callsAreRejectedOnlyForValuesThatTheyReallyHold() {
    List<Bytes> shared = newValue();
    long bytes = AcceptedCalls.CALL_BYTES + BYTES;
    for (int i = 0; i < 250; i++) {
      assertThat(calls.accept(bytes, shared)).isNull();
    }
    for (int i = 0; i < 3; i++) {
      assertThat(calls.accept(bytes, newValue())).isNull();
    }
    assertThat(calls.accept(bytes, newValue()).code()).isEqualTo(ErrorCode.OVERLOADED);

    for (int i = 0; i < 250; i++) {
      calls.finish(bytes, shared);
    }
    assertThat(calls.accept(bytes, newValue())).isNull();
    assertThat(calls.accept(bytes, newValue())).isNotNull();
  }
}
