package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.transport.Endpoint;
import org.jspecify.annotations.Nullable;

/** Wraps the application's listener so that its exceptions cannot affect a call. */
record GuardedClientListener(ClientListener listener, ListenerGuard guard)
    implements ClientListener {
  GuardedClientListener(ClientListener listener) {
    this(listener, new ListenerGuard(listener));
  }

  @Override
  public void opened(KvClient client) {
    guard.tell(() -> listener.opened(client));
  }

  @Override
  public void closed(KvClient client) {
    guard.tell(() -> listener.closed(client));
  }

  @Override
  public void called(Verb verb, @Nullable ErrorCode failure, long nanos) {
    guard.tell(() -> listener.called(verb, failure, nanos));
  }

  @Override
  public void retried(Verb verb, ErrorCode failure) {
    guard.tell(() -> listener.retried(verb, failure));
  }

  @Override
  public void hedged(Verb verb) {
    guard.tell(() -> listener.hedged(verb));
  }

  @Override
  public void hedgeWon(Verb verb) {
    guard.tell(() -> listener.hedgeWon(verb));
  }

  @Override
  public void connected(Endpoint endpoint, boolean again) {
    guard.tell(() -> listener.connected(endpoint, again));
  }

  @Override
  public void connectFailed(Endpoint endpoint, KvException failure) {
    guard.tell(() -> listener.connectFailed(endpoint, failure));
  }

  @Override
  public void disconnected(Endpoint endpoint, @Nullable KvException failure) {
    guard.tell(() -> listener.disconnected(endpoint, failure));
  }

  @Override
  public void breakerChanged(Endpoint endpoint, BreakerState state) {
    guard.tell(() -> listener.breakerChanged(endpoint, state));
  }

  @Override
  public void sessionExpired() {
    guard.tell(listener::sessionExpired);
  }
}
