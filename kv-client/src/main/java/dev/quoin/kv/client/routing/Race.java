package dev.quoin.kv.client.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.spi.internal.retry.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends an idempotent call to one node after another until one responds. The next node is tried
 * when the previous one fails or has not responded within {@link #DELAY}. Earlier attempts stay
 * open, so a slow node can still win.
 *
 * <p>Attempts bypass the circuit breakers, because a node that has lost its quorum fails calls to
 * Raft shards but can still serve these calls.
 */
public final class Race implements Pending {
  static final Duration DELAY = Duration.ofMillis(400);

  private final List<Node> nodes;
  private final Scheduler scheduler;
  private final RequestContext context;
  private final Request request;
  private final Reply reply;

  // Guarded by this.
  private final List<Attempt> attempts = new ArrayList<>();
  private Scheduler.@Nullable Cancellable timer;
  private @Nullable KvException failure;
  private int open;
  private boolean stopped;
  private boolean ended;

  private Race(
      List<Node> nodes, Scheduler scheduler, RequestContext context, Request request, Reply reply) {
    this.nodes = nodes;
    this.scheduler = scheduler;
    this.context = context;
    this.request = request;
    this.reply = reply;
  }

  /** Starts a race over one or more nodes. Calls {@link Reply#sent} for each attempt. */
  public static Pending start(
      List<Node> nodes, Scheduler scheduler, RequestContext context, Request request, Reply reply) {
    Race race = new Race(nodes, scheduler, context, request, reply);
    race.tryNode(0);
    return race;
  }

  private void tryNode(int index) {
    Attempt attempt;
    synchronized (this) {
      if (stopped || index != attempts.size() || index == nodes.size()) {
        return;
      }
      attempt = new Attempt(index);
      attempts.add(attempt);
      open++;
      stopTimer();
      if (index + 1 < nodes.size()) {
        timer =
            scheduler.schedule(
                () -> {
                  nodes.get(index).avoid();
                  tryNode(index + 1);
                },
                DELAY);
      }
    }
    attempt.attach(
        attempt.nextStage(), nodes.get(index).callBypassingBreaker(context, request, attempt));
  }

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

    Attempt(int index) {
      this.index = index;
    }

    @Override
    public void sent() {
      reply.sent();
    }

    @Override
    public void answered(Response response) {
      nextStage();
      if (end()) {
        Race.this.cancel();
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException cause) {
      nextStage();
      boolean isFinal = !cause.code().isRetryable() && cause.code() != ErrorCode.NO_SPACE;
      KvException result;
      synchronized (Race.this) {
        open--;
        failure = Outcomes.stronger(failure, cause);
        stopped |= isFinal;
        boolean isOver = open == 0 && (stopped || attempts.size() == nodes.size());
        result = isOver ? failure : null;
      }
      if (result == null) {
        tryNode(index + 1);
      } else if (end()) {
        Race.this.cancel();
        reply.failed(result);
      }
    }
  }
}
