package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.Verb;
import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Delivers events to the application's listener, whose failures must not affect a call. */
public final class ClientEvents implements ClientListener {
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);

  private final ClientListener listener;
  private final ListenerGuard guard;
  private final EventQueue queue;
  private volatile boolean isQueued;

  public ClientEvents(ClientListener listener, Platform platform) {
    this.listener = listener;
    this.guard = new ListenerGuard(listener);
    this.queue = new EventQueue(guard, platform);
    guard.tell(() -> isQueued = listener.mayBlock());
  }

  private void deliver(Runnable event) {
    if (isQueued) {
      queue.add(event);
    } else {
      guard.tell(event);
    }
  }

  @Override
  public void opened(KvClient client) {
    guard.tell(() -> listener.opened(client));
  }

  @Override
  public void closed(KvClient client) {
    queue.flush(FLUSH_TIMEOUT);
    guard.tell(() -> listener.closed(client));
  }

  @Override
  public void called(Verb verb, @Nullable ErrorCode failure, long nanos) {
    deliver(() -> listener.called(verb, failure, nanos));
  }

  @Override
  public void retried(Verb verb, ErrorCode failure) {
    deliver(() -> listener.retried(verb, failure));
  }

  @Override
  public void hedged(Verb verb) {
    deliver(() -> listener.hedged(verb));
  }

  @Override
  public void hedgeWon(Verb verb) {
    deliver(() -> listener.hedgeWon(verb));
  }

  @Override
  public void connected(Endpoint endpoint, boolean again) {
    deliver(() -> listener.connected(endpoint, again));
  }

  @Override
  public void connectFailed(Endpoint endpoint, KvException failure) {
    deliver(() -> listener.connectFailed(endpoint, failure));
  }

  @Override
  public void disconnected(Endpoint endpoint, @Nullable KvException failure) {
    deliver(() -> listener.disconnected(endpoint, failure));
  }

  @Override
  public void breakerChanged(Endpoint endpoint, BreakerState state) {
    deliver(() -> listener.breakerChanged(endpoint, state));
  }

  @Override
  public void sessionExpired() {
    deliver(listener::sessionExpired);
  }
}
