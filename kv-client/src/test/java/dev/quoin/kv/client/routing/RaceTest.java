package dev.quoin.kv.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class RaceTest {
  @Test
  void aCancellationBetweenTwoAttemptsEndsTheCall() throws InterruptedException {
    for (int round = 0; round < 300; round++) {
      Results results = new Results(new ConcurrentLinkedQueue<>());
      CancelledRace race = new CancelledRace(results);
      race.start();
      race.canceller.join();
      assertThat(results.all).containsExactly(ErrorCode.UNAVAILABLE);
    }
  }

  private record Results(Queue<Object> all) implements Reply {
    @Override
    public void answered(Response response) {
      all.add(response);
    }

    @Override
    public void failed(KvException failure) {
      all.add(failure.code());
    }
  }

  /** Lets another thread wait for the lock while the first failure is recorded. */
  private static final class CancelledRace extends Race {
    final Thread canceller = new Thread(this::cancel);

    CancelledRace(Reply reply) {
      super(2, Duration.ofHours(1), Platform.system().scheduler(), reply);
    }

    @Override
    protected Pending send(int index, boolean isPreviousSlow, Reply attempt) {
      attempt.failed(KvException.notApplied(ErrorCode.UNAVAILABLE, "down"));
      return Pending.ENDED;
    }

    @Override
    protected boolean triesNextAfter(ErrorCode code) {
      if (canceller.getState() == Thread.State.NEW) {
        canceller.start();
        while (canceller.getState() == Thread.State.RUNNABLE) {
          Thread.onSpinWait();
        }
      }
      return true;
    }
  }
}
