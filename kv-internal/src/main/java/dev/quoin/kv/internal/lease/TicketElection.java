package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Election;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Page;
import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** An election, implemented as a one-permit queue whose holder is the leader. */
record TicketElection(String name, RunningLease lease, TicketQueue queue) implements Election {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Override
  public Hold campaign(String value, Duration timeout) {
    return queue.acquire(value, timeout);
  }

  @Override
  public Optional<Leader> leader() {
    return leader(queue.keyspace().scan(queue.first()));
  }

  private Optional<Leader> leader(Page first) {
    for (Entry entry : first.entries()) {
      Ticket ticket = Ticket.parse(entry.value());
      if (ticket != null && ticket.isHolder()) {
        return Optional.of(new Leader(ticket.text(), queue.number(entry.key())));
      }
    }
    return Optional.empty();
  }

  @Override
  public void onChange(Consumer<Optional<Leader>> listener) {
    new Observer(listener).poll();
  }

  /** Polls the leader until the lease ends, and notifies a listener of each change. */
  private final class Observer {
    private final Consumer<Optional<Leader>> listener;
    private final ListenerGuard guard;
    private final BackgroundTask polls;
    private boolean hasNotified;
    private Optional<Leader> last = Optional.empty();

    Observer(Consumer<Optional<Leader>> listener) {
      this.listener = listener;
      this.guard = new ListenerGuard(listener);
      this.polls =
          new BackgroundTask(
              lease.platform().scheduler(), POLL_INTERVAL, this::poll, this::logFailure);
    }

    void poll() {
      if (lease.hasEnded()) {
        return;
      }
      // A failed read is ignored, because the next poll tries again.
      var _ =
          CompletableFuture.completedFuture(queue.first())
              .thenCompose(first -> queue.keyspace().async().scan(first))
              .thenAccept(this::report)
              .whenComplete((done, failure) -> polls.request());
    }

    private void report(Page page) {
      Optional<Leader> now = leader(page);
      if (!hasNotified || !now.equals(last)) {
        guard.tell(() -> listener.accept(now));
        hasNotified = true;
        last = now;
      }
    }

    private void logFailure(Throwable failure) {
      System.getLogger(TicketElection.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "failed to poll election " + name + "; will retry",
              failure);
    }
  }
}
