package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.List;

/**
 * Calls from one connection that run in order on one thread, and whose responses are flushed
 * together. Not thread-safe: one thread fills the batch, then another runs it.
 */
final class CallBatch implements Runnable {
  /** Small enough that a whole batch takes less time than one request that blocks on I/O. */
  private static final int MAX = 16;

  private final Dispatcher dispatcher;
  private final Call first;
  private final List<Call> others = new ArrayList<>(0);

  CallBatch(Dispatcher dispatcher, Call first) {
    this.dispatcher = dispatcher;
    this.first = first;
  }

  void add(Call call) {
    others.add(call);
  }

  boolean isWrite() {
    return first.request().isWrite();
  }

  boolean isFull() {
    return others.size() + 1 == MAX;
  }

  /** Fails all calls without executing them. */
  void refuse(KvException refusal) {
    first.fail(refusal);
    others.forEach(call -> call.fail(refusal));
  }

  @Override
  public void run() {
    if (others.isEmpty()) {
      dispatcher.run(first);
    } else {
      first.responder().together(this::runAll);
    }
  }

  private void runAll() {
    dispatcher.run(first);
    others.forEach(dispatcher::run);
  }
}
