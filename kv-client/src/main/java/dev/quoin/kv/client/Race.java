package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends a call that is safe to repeat to one node after another until one answers. The next node is
 * tried when the previous one fails or stays silent for {@link #DELAY}. Earlier attempts stay open,
 * so a slow node can still win.
 *
 * <p>Attempts bypass the circuit breakers: a node without a majority fails strict calls, but still
 * serves these.
 */
final class Race implements Pending {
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

  /** Starts a race between at least one node. {@link Reply#sent} is called for each attempt. */
  static Pending start(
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
    attempt.follow(attempt.begin(), nodes.get(index).callPastBreaker(context, request, attempt));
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

  private final class Attempt extends Relay implements Reply {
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
      begin();
      if (end()) {
        Race.this.cancel();
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException why) {
      begin();
      boolean isFinal = !why.code().isRetryable() && why.code() != ErrorCode.NO_SPACE;
      KvException result;
      synchronized (Race.this) {
        open--;
        boolean wasInDoubt = failure != null && failure.outcome() != Outcome.NOT_APPLIED;
        // A doubt must outlast later failures that are certain.
        failure = wasInDoubt && why.outcome() == Outcome.NOT_APPLIED ? failure : why;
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
