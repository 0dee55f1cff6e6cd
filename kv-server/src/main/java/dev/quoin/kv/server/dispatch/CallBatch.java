package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.List;

/**
 * Calls of one connection that are carried out one after the other on one thread, and whose answers
 * leave together. Not thread-safe: filled by one thread, then run by another.
 */
final class CallBatch implements Runnable {
  /** Few enough that they take less time than one that waits for a device. */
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

  /** Ends all of them without carrying them out. */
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
