package dev.quoin.kv.client.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.client.pool.UnusableNodeException;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends an idempotent call to one target after another until one responds. The next target is tried
 * when the previous one fails or is slow. Earlier attempts stay open, so a slow target can still
 * win. The call fails only when every attempt has failed.
 */
public abstract class Race implements Pending {
  static final Duration DELAY = Duration.ofMillis(400);

  /** Approximately what a node stores for each write of a batch, besides its key and value. */
  private static final int WRITE_BYTES = 32;

  private final int targets;
  private final Duration delay;
  private final Scheduler scheduler;
  private final Reply reply;

  @GuardedBy("this")
  private final List<Attempt> attempts = new ArrayList<>();

  @GuardedBy("this")
  private Scheduler.@Nullable Cancellable timer;

  @GuardedBy("this")
  private @Nullable KvException failure;

  @GuardedBy("this")
  private int open;

  @GuardedBy("this")
  private boolean stopped;

  @GuardedBy("this")
  private boolean ended;

  /** A target is slow after {@code delay}. {@link Reply#sent} is called for each attempt. */
  protected Race(int targets, Duration delay, Scheduler scheduler, Reply reply) {
    this.targets = targets;
    this.delay = delay;
    this.scheduler = scheduler;
    this.reply = reply;
  }

  /** Gives a node one more delay for each MiB, but leaves half of the time for the others. */
  private static Duration delay(Request request, long remainingNanos) {
    long writes = request instanceof Request.Batch batch ? batch.batch().writes().size() : 0;
    long mebibytes = (request.bytes() + writes * WRITE_BYTES) >> 20;
    return DELAY.plusNanos(
        Math.min(mebibytes * DELAY.toNanos(), Math.max(0, remainingNanos / 2 - DELAY.toNanos())));
  }

  /** Starts a race over one or more nodes. */
  public static Pending over(
      List<Node> nodes, Platform platform, RequestContext context, Request request, Reply reply) {
    Duration delay = delay(request, context.remainingNanos(platform.clock().nanos()));
    return new Race(nodes.size(), delay, platform.scheduler(), reply) {
      @Override
      protected Pending send(int index, boolean isPreviousSlow, Reply attempt) {
        if (isPreviousSlow) {
          nodes.get(index - 1).avoid();
        }
        return nodes.get(index).callPlain(context, request, attempt);
      }

      @Override
      protected boolean triesNextAfter(ErrorCode code) {
        return code.isRetryable() || code == ErrorCode.NO_SPACE;
      }
    }.start();
  }

  protected abstract Pending send(int index, boolean isPreviousSlow, Reply attempt);

  protected boolean triesNextAfter(ErrorCode code) {
    return false;
  }

  /** Called with the target whose response completes the call. */
  protected void won(int index) {}

  public final Pending start() {
    tryTarget(0, false);
    return this;
  }

  private void tryTarget(int index, boolean isPreviousSlow) {
    Attempt attempt;
    synchronized (this) {
      if (stopped || index != attempts.size() || index == targets) {
        return;
      }
      attempt = new Attempt(index);
      attempts.add(attempt);
      open++;
      stopTimer();
      if (index + 1 < targets) {
        timer = scheduler.schedule(() -> tryTarget(index + 1, true), delay);
      }
    }
    attempt.attach(attempt.nextStage(), send(index, isPreviousSlow, attempt));
  }

  @GuardedBy("this")
  private void stopTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  @Override
  public void cancel() {
    List<Attempt> all;
    synchronized (this) {
      stopped = true;
      stopTimer();
      all = List.copyOf(attempts);
    }
    all.forEach(Attempt::cancel);
  }

  private synchronized boolean end() {
    boolean wasEnded = ended;
    ended = true;
    return !wasEnded;
  }

  private final class Attempt extends StagedCall implements Reply {
    private final int index;
    private volatile boolean isSent;

    Attempt(int index) {
      this.index = index;
    }

    @Override
    public void sent() {
      isSent = true;
      reply.sent();
    }

    @Override
    public void answered(Response response) {
      nextStage();
      if (end()) {
        won(index);
        Race.this.cancel();
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException cause) {
      nextStage();
      synchronized (Race.this) {
        open--;
        // A node's answer explains more than a failure to reach the next node.
        if (isSent
            || failure == null
            || (failure.code() != cause.code() && failure.code() != ErrorCode.NO_SPACE)) {
          failure = Outcomes.stronger(failure, cause);
        }
        stopped |= !triesNextAfter(cause.code()) && !UnusableNodeException.hasAlternative(cause);
      }
      tryTarget(index + 1, false);
      // Checked afterwards, because a cancellation may have prevented that attempt.
      KvException result;
      synchronized (Race.this) {
        result = open == 0 && (stopped || attempts.size() == targets) ? failure : null;
      }
      if (result != null && end()) {
        Race.this.cancel();
        reply.failed(result);
      }
    }
  }
}
