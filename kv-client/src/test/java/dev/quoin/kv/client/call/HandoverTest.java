package dev.quoin.kv.client.call;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.call.WorkStart;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The worker runs only when a test says so, on the test's own thread. */
@Timeout(120)
class HandoverTest {
  private static final int CROWD = 512;
  private static final long BEGAN = 7;
  private static final Request WRITE = new Request.DeleteRange("users", KeyRange.prefix(utf8("a")));

  private record Started(boolean onVirtualThread, Reply reply) {}

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final List<Started> started = new CopyOnWriteArrayList<>();
  private final List<Object> results = new CopyOnWriteArrayList<>();
  private final List<Thread> callers = new ArrayList<>();
  private volatile boolean chainThrows;

  private final Interceptor chain =
      (context, request, reply) -> {
        if (chainThrows) {
          throw new IllegalStateException("broken");
        }
        started.add(new Started(Thread.currentThread().isVirtual(), reply));
        return () ->
            reply.failed(new KvException(ErrorCode.CANCELLED, Outcome.IN_DOUBT, "cancelled"));
      };

  private final Scheduler scheduler =
      new Scheduler() {
        @Override
        public void execute(Runnable task) {
          tasks.add(task);
        }

        @Override
        public Cancellable schedule(Runnable task, Duration delay) {
          return Platform.system().scheduler().schedule(task, delay);
        }
      };

  private final Calls calls =
      Calls.of(
          chain,
          Platform.system().withScheduler(scheduler),
          new CallTracer(Tracer.NONE),
          new AcceptedCalls("client", true, Platform.system()),
          ClientListener.NONE);

  private Object call() {
    try {
      return calls.await(calls.call(Duration.ofHours(1).toNanos(), WRITE, Function.identity()));
    } catch (KvException e) {
      return List.of(e.code(), e.outcome());
    }
  }

  /** Returns the last of some callers, once each waits. */
  private Thread startCallers(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      Thread caller =
          Thread.startVirtualThread(() -> results.add(WorkStart.run(BEGAN, this::call)));
      callers.add(caller);
      while (caller.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
    }
    return callers.getLast();
  }

  private void runWorker() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  @AfterEach
  void endCallers() throws InterruptedException {
    runWorker();
    started.forEach(call -> call.reply.answered(Response.Done.INSTANCE));
    for (Thread caller : callers) {
      caller.join();
    }
  }

  @Test
  void onlyTheCallsOfACrowdAreStartedByTheWorker() throws Exception {
    startCallers(CROWD + 1);
    assertThat(started).hasSize(CROWD).allMatch(Started::onVirtualThread);

    runWorker();

    assertThat(started.get(CROWD).onVirtualThread()).isFalse();
    assertThat(started.get(CROWD).reply().beganNanos(BEGAN + 1)).isEqualTo(BEGAN);

    endCallers();
    started.clear();
    startCallers(1);
    assertThat(started)
        .as("after the crowd has left")
        .singleElement()
        .matches(Started::onVirtualThread);
  }

  @Test
  void callThatIsCancelledBeforeTheWorkerTakesItIsNeverSent() throws Exception {
    Thread last = startCallers(CROWD + 1);

    last.interrupt();
    last.join();
    runWorker();

    assertThat(results).containsExactly(List.of(ErrorCode.CANCELLED, Outcome.NOT_APPLIED));
    assertThat(started).hasSize(CROWD);
  }

  @Test
  void workerCancelsACallThatItHasStarted() throws Exception {
    Thread last = startCallers(CROWD + 1);
    runWorker();

    last.interrupt();
    Awaits.until(() -> !tasks.isEmpty());
    runWorker();
    last.join();

    assertThat(results).containsExactly(List.of(ErrorCode.CANCELLED, Outcome.IN_DOUBT));
  }

  @Test
  void failureToStartACallReachesItsCaller() throws Exception {
    Thread last = startCallers(CROWD + 1);
    chainThrows = true;

    runWorker();
    last.join();

    assertThat(results).containsExactly(List.of(ErrorCode.INTERNAL, Outcome.IN_DOUBT));
  }
}
