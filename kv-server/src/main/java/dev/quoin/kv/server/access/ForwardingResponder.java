package dev.quoin.kv.server.access;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.util.concurrent.CompletableFuture;

/** A responder that forwards every call to another. Subclasses intercept some calls. */
public class ForwardingResponder implements Responder {
  private final Responder caller;

  protected ForwardingResponder(Responder caller) {
    this.caller = caller;
  }

  @Override
  public void answer(Response response, boolean last) {
    caller.answer(response, last);
  }

  @Override
  public void fail(KvException failure) {
    caller.fail(failure);
  }

  @Override
  public boolean isReady() {
    return caller.isReady();
  }

  @Override
  public void onReady(Runnable task) {
    caller.onReady(task);
  }

  @Override
  public boolean isCancelled() {
    return caller.isCancelled();
  }

  @Override
  public void together(Runnable task) {
    caller.together(task);
  }

  @Override
  public String client() {
    return caller.client();
  }

  @Override
  public boolean isSheddable() {
    return caller.isSheddable();
  }

  @Override
  public String wire() {
    return caller.wire();
  }

  @Override
  public Identity identity() {
    return caller.identity();
  }

  @Override
  public boolean beginsTrace() {
    return caller.beginsTrace();
  }

  @Override
  public long waitedNanos(long nowNanos) {
    return caller.waitedNanos(nowNanos);
  }

  @Override
  public boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
    return caller.holdUntil(synced, isRead);
  }

  @Override
  public boolean mayWriteNext() {
    return caller.mayWriteNext();
  }
}
