package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.core.RequestService;
import java.time.Duration;
import java.util.Objects;

/** The threads for long requests, on which tenants take turns. Thread-safe. */
final class LongRequests {
  private record Task(Runnable work, RequestService.Caller caller) {}

  /** Holds one turn for each queued task, so it rejects a turn only when it is closed. */
  private final ExecutionModel threads;

  private final FairQueue<Task> queue;

  LongRequests(DispatchOptions options) {
    this.threads = options.newLongModel();
    this.queue = new FairQueue<>(options.longQueue());
  }

  /** Runs {@code work}, or fails {@code caller} if the queue has no room for it, now or later. */
  void execute(String tenant, Runnable work, RequestService.Caller caller) {
    Task rejected = queue.add(new Task(work, caller), tenant);
    if (rejected == null && !threads.execute(this::runNext)) {
      rejected = queue.poll();
    }
    if (rejected != null) {
      rejected.caller.fail(
          new RejectedRequestException(
              ErrorCode.OVERLOADED,
              "too many scans, counts and transactions are waiting for a thread"));
    }
  }

  private void runNext() {
    Objects.requireNonNull(queue.poll()).work.run();
  }

  int waiting() {
    return threads.waiting();
  }

  /** See {@link ExecutionModel#close}. */
  boolean close(Duration timeout) {
    return threads.close(timeout);
  }
}
