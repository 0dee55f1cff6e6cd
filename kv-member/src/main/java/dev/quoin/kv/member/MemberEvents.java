package dev.quoin.kv.member;

import dev.quoin.kv.server.Node;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Notifies the listeners of a member when its node or its state has changed. Thread-safe. */
final class MemberEvents {
  private static final System.Logger LOG = System.getLogger(KvMember.class.getName());

  private final List<MemberListener> listeners;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean isClosed;
  private @Nullable Node lastNode;
  private @Nullable MemberState lastState;

  MemberEvents(List<MemberListener> listeners) {
    this.listeners = List.copyOf(listeners);
  }

  void update(Node node, MemberState state) {
    lock.lock();
    try {
      if (state != MemberState.CLOSED && !isClosed && !node.equals(lastNode)) {
        lastNode = node;
        publish(listener -> listener.nodeStarted(node));
      }
      if (state != MemberState.CLOSED && !isClosed) {
        change(state);
      }
      reportIfClosed();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reports that the node has stopped, unless the member never started. Leaves that to a thread
   * that stays in a listener, because it may be waiting for the caller, a shutdown hook.
   */
  void closed() {
    isClosed = true;
    try {
      if (lock.tryLock() || lock.tryLock(1, TimeUnit.SECONDS)) {
        try {
          reportIfClosed();
        } finally {
          lock.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void reportIfClosed() {
    if (isClosed && lastState != null) {
      change(MemberState.CLOSED);
    }
  }

  private void change(MemberState state) {
    if (state != lastState) {
      lastState = state;
      publish(listener -> listener.stateChanged(state));
    }
  }

  private void publish(Consumer<MemberListener> event) {
    for (MemberListener listener : listeners) {
      try {
        event.accept(listener);
      } catch (RuntimeException e) {
        LOG.log(System.Logger.Level.WARNING, "a listener of a member threw an exception", e);
      }
    }
  }
}
