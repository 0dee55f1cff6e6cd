package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.event.ListenerGuard;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Forwards dispatch events to all listeners, and logs the failures that an operator should see. */
final class NodeEvents implements DispatchListener, SessionListener {
  private static final Logger LOG = System.getLogger(Node.class.getName());

  private final String node;
  private final DispatchListener builtIn;
  private final Guarded[] listeners;

  /** An application's listener, guarded so that its exceptions cannot fail a request. */
  private record Guarded(DispatchListener listener, ListenerGuard guard) {
    void deliver(Consumer<DispatchListener> event) {
      guard.tell(() -> event.accept(listener));
    }
  }

  NodeEvents(String node, DispatchListener builtIn, List<DispatchListener> listeners) {
    this.node = node;
    this.builtIn = builtIn;
    this.listeners =
        listeners.stream()
            .map(listener -> new Guarded(listener, new ListenerGuard(listener)))
            .toArray(Guarded[]::new);
  }

  @Override
  public void ended(RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
    builtIn.ended(kind, failure, queuedNanos, nanos);
    for (Guarded listener : listeners) {
      listener.deliver(it -> it.ended(kind, failure, queuedNanos, nanos));
    }
  }

  @Override
  public void endedTogether(int reads, int writes) {
    builtIn.endedTogether(reads, writes);
    for (Guarded listener : listeners) {
      listener.deliver(it -> it.endedTogether(reads, writes));
    }
  }

  @Override
  public void refused(RequestKind kind, ErrorCode why, long nanos) {
    builtIn.refused(kind, why, nanos);
    for (Guarded listener : listeners) {
      listener.deliver(it -> it.refused(kind, why, nanos));
    }
  }

  @Override
  public void defect(RequestKind kind, Throwable defect) {
    LOG.log(
        Level.ERROR,
        node + ": internal error while executing a " + kind.label() + " request",
        defect);
    builtIn.defect(kind, defect);
    for (Guarded listener : listeners) {
      listener.deliver(it -> it.defect(kind, defect));
    }
  }

  @Override
  public void expiryFailed(KvException failure) {
    LOG.log(Level.WARNING, node + ": failed to remove idle sessions", failure);
  }

  void drainFailed(RuntimeException failure) {
    LOG.log(Level.WARNING, node + ": failed to drain a listener", failure);
  }
}
