package dev.quoin.kv.member;

import dev.quoin.kv.server.Node;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Notifies the listeners of a member when its node or its state has changed. Thread-safe. */
final class MemberEvents {
  private static final System.Logger LOG = System.getLogger(KvMember.class.getName());

  private final List<MemberListener> listeners;
  private @Nullable Node lastNode;
  private @Nullable MemberState lastState;

  MemberEvents(List<MemberListener> listeners) {
    this.listeners = List.copyOf(listeners);
  }

  synchronized void update(Node node, MemberState state) {
    if (state == MemberState.CLOSED || lastState == MemberState.CLOSED) {
      return;
    }
    if (!node.equals(lastNode)) {
      lastNode = node;
      publish(listener -> listener.nodeStarted(node));
    }
    if (state != lastState) {
      lastState = state;
      publish(listener -> listener.stateChanged(state));
    }
  }

  /** Reports that the node has stopped, unless the member never started. */
  synchronized void closed() {
    if (lastState != null) {
      lastState = MemberState.CLOSED;
      publish(listener -> listener.stateChanged(MemberState.CLOSED));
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
