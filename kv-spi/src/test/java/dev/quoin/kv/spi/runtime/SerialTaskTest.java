package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SerialTaskTest {
  private final List<String> seen = new ArrayList<>();

  @Test
  void serialTaskThatTriggersItselfTwiceRunsOnceMoreAfterItFinishes() {
    SerialTask[] task = new SerialTask[1];
    task[0] =
        new SerialTask(() -> {
          seen.add("begin");
          if (seen.size() == 1) {
            task[0].run();
            task[0].run();
          }
          seen.add("end");
        });
    task[0].run();
    assertThat(seen).containsExactly("begin", "end", "begin", "end");
  }

  @Test
  void serialTaskTriggeredTwiceBeforeItStartsIsSubmittedAndRunOnce() {
    Queue<Runnable> threads = new ArrayDeque<>();
    SerialTask task = new SerialTask(threads::add, () -> seen.add("run"));
    task.run();
    task.run();
    assertThat(threads).hasSize(1);
    threads.remove().run();
    assertThat(seen).as("one run for both").hasSize(1);
    assertThat(threads).isEmpty();
  }

  @Test
  void writesAfterTwoFatalStorageFailuresAreRejectedWithTheFirstErrorMessage() {
    FailureLatch latch = new FailureLatch("log x");
    latch.onFailure(failure -> seen.add(String.valueOf(failure.getMessage())));
    latch.check(Outcome.NOT_APPLIED);
    latch.set(KvException.notApplied(ErrorCode.IO_ERROR, "first"));
    latch.set(KvException.notApplied(ErrorCode.INTERNAL, "second"));
    assertThat(seen).containsExactly("first");
    assertThatThrownBy(() -> latch.check(Outcome.IN_DOUBT))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.IO_ERROR))
        .hasMessageStartingWith("log x rejects writes until it is reopened")
        .hasMessageEndingWith("first");
  }

  @Test
  void resourceCloserClosesAllResourcesInReverseOrderEvenIfOneThrows() {
    Closers closers = new Closers();
    closers.add(() -> seen.add("first"));
    closers.add(() -> {
      throw new IllegalStateException("second");
    });
    closers.add(() -> seen.add("third"));
    assertThatThrownBy(closers::close).hasMessage("second");
    assertThat(seen).containsExactly("third", "first");
    closers.close();
  }
}
