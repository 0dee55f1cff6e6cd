package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/** A reply that forwards failed attempts and the result, but not {@link #sent}, to a delegate. */
public abstract class ForwardingReply implements Reply {
  private final Reply delegate;

  protected ForwardingReply(Reply delegate) {
    this.delegate = delegate;
  }

  @Override
  public List<Request> calls(Request sent) {
    return delegate.calls(sent);
  }

  @Override
  public long beganNanos(long nowNanos) {
    return delegate.beganNanos(nowNanos);
  }

  @Override
  public Thread caller() {
    return delegate.caller();
  }

  @Override
  public boolean reportsItself() {
    return delegate.reportsItself();
  }

  @Override
  public void attemptFailed(KvException failure) {
    delegate.attemptFailed(failure);
  }

  @Override
  public void answered(Response response) {
    delegate.answered(response);
  }

  @Override
  public void failed(KvException failure) {
    delegate.failed(failure);
  }
}
