package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.List;

/**
 * Calls from one connection that run in order on one thread, and whose responses are flushed
 * together. Consecutive writes are executed together. Not thread-safe: one thread fills the batch,
 * then another runs it.
 */
final class CallBatch implements Runnable {
  /** Small enough that a whole batch takes less time than one request that blocks on I/O. */
  private static final int MAX = 16;

  private final Dispatcher dispatcher;
  private final Call first;

  /** All calls, if there are several. */
  private final List<Call> all = new ArrayList<>(0);

  CallBatch(Dispatcher dispatcher, Call first) {
    this.dispatcher = dispatcher;
    this.first = first;
  }

  void add(Call call) {
    if (all.isEmpty()) {
      all.add(first);
    }
    all.add(call);
  }

  Call first() {
    return first;
  }

  boolean isFull() {
    return all.size() == MAX;
  }

  /** Fails all calls without executing them. */
  void refuse(KvException refusal) {
    (all.isEmpty() ? List.of(first) : all).forEach(call -> call.fail(refusal));
  }

  @Override
  public void run() {
    if (all.isEmpty()) {
      dispatcher.run(first);
    } else {
      first.responder().together(this::runAll);
    }
  }

  private void runAll() {
    int from = 0;
    while (from < all.size()) {
      int to = from;
      while (to < all.size() && all.get(to).isCombinable()) {
        to++;
      }
      if (to - from > 1) {
        dispatcher.runWrites(all.subList(from, to));
        from = to;
      } else {
        dispatcher.run(all.get(from++));
      }
    }
  }
}
