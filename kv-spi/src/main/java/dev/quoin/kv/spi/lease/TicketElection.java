package dev.quoin.kv.spi.lease;

import dev.quoin.kv.Election;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Page;
import dev.quoin.kv.spi.event.ListenerGuard;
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
    poll(listener, new ListenerGuard(listener), false, Optional.empty());
  }

  /**
   * Reads the leader, notifies the listener of any change, and schedules the next poll.
   *
   * @param hasNotified whether the listener has already received {@code last}
   */
  private void poll(
      Consumer<Optional<Leader>> listener,
      ListenerGuard guard,
      boolean hasNotified,
      Optional<Leader> last) {
    if (lease.hasEnded()) {
      return;
    }
    var unused =
        CompletableFuture.completedFuture(queue.first())
            .thenCompose(first -> queue.keyspace().async().scan(first))
            .handle(
                (page, failure) -> {
                  // Ignore a failed read; the next poll tries again.
                  Optional<Leader> now = page == null ? last : leader(page);
                  boolean hasChanged = page != null && !(hasNotified && now.equals(last));
                  if (hasChanged) {
                    guard.tell(() -> listener.accept(now));
                  }
                  return lease
                      .platform()
                      .scheduler()
                      .schedule(
                          () -> poll(listener, guard, hasNotified || hasChanged, now),
                          POLL_INTERVAL);
                });
  }
}
