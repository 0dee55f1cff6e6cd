package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts and cancels the blocking calls of a crowd of virtual threads on one platform thread.
 * Thread-safe.
 *
 * <p>A call takes several locks that the I/O threads take too. A lock wakes one waiter, and the
 * others sleep until that one has run. In a crowd, a virtual thread may wait seconds for a carrier,
 * and would stop all responses and renewals for that long. A few callers start their calls
 * themselves, which is quicker.
 */
final class Handover {
  /** The virtual threads that make a crowd. Those that only wait for a carrier count too. */
  private static final int CROWD = 512;

  /** The steps after which the requests that they have produced are sent. */
  private static final int STEPS_PER_BURST = 64;

  private final AtomicInteger blocked = new AtomicInteger();
  private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
  private final SerialTask worker;

  Handover(Scheduler scheduler) {
    this.worker = new SerialTask(scheduler::execute, this::runSteps);
  }

  /** Counts a virtual thread that begins to wait for a call, or with -1, that has returned. */
  void countBlocked(int change) {
    blocked.addAndGet(change);
  }

  /** Returns the chain for a blocking call of the current thread, which is virtual. */
  Interceptor before(Interceptor chain) {
    return blocked.get() < CROWD
        ? chain
        : (context, request, reply) -> {
          HandedCall call = new HandedCall(chain, context, request, reply);
          add(call::start);
          return call;
        };
  }

  private void add(Runnable step) {
    steps.add(step);
    worker.run();
  }

  private void runSteps() {
    while (!steps.isEmpty()) {
      Burst.run(() -> {
        for (int i = 0; i < STEPS_PER_BURST && !steps.isEmpty(); i++) {
          steps.remove().run();
        }
      });
    }
  }

  private final class HandedCall implements Pending {
    private final Interceptor chain;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private final AtomicBoolean isWaiting = new AtomicBoolean(true);

    /** Only the worker uses it. */
    private Pending started = Pending.ENDED;

    HandedCall(Interceptor chain, RequestContext context, Request request, Reply reply) {
      this.chain = chain;
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    void start() {
      if (!isWaiting.getAndSet(false)) {
        return;
      }
      try {
        started = chain.call(context, request, reply);
      } catch (KvException e) {
        reply.failed(e);
      } catch (RuntimeException | Error e) {
        reply.failed(
            new KvException(
                ErrorCode.INTERNAL,
                Outcomes.ifUnknown(request.isWrite()),
                "cannot start the call: " + e,
                e));
      }
    }

    @Override
    public void cancel() {
      if (isWaiting.getAndSet(false)) {
        reply.failed(KvException.notApplied(ErrorCode.CANCELLED, "the call was not sent"));
      } else {
        add(() -> started.cancel());
      }
    }
  }
}
