package dev.quoin.kv.server.access;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.server.dispatch.Dispatcher;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Accesses the accounts by sending requests to the local node, as a client would. */
final class AccountReader implements Responder {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final List<Entry> entries = new ArrayList<>();
  private final CompletableFuture<List<Entry>> all = new CompletableFuture<>();

  private AccountReader() {}

  /** Returns all entries of {@link Accounts#KEYSPACE}, or none if the keyspace does not exist. */
  static CompletableFuture<List<Entry>> read(RequestHandler node, Clock clock) {
    return send(
        node, clock, new Request.Scan(Accounts.KEYSPACE, Scan.all(), Request.Scan.ALL_PAGES));
  }

  /** Sends a request and returns the entries in its responses. */
  static CompletableFuture<List<Entry>> send(RequestHandler node, Clock clock, Request request) {
    AccountReader reader = new AccountReader();
    try {
      node.handle(RequestContext.until(clock.nanos() + TIMEOUT.toNanos()), request, reader);
    } catch (RuntimeException e) {
      reader.all.completeExceptionally(e);
    }
    return reader.all;
  }

  /** Marks the request as internal, which excludes it from request metrics. */
  @Override
  public String wire() {
    return Dispatcher.INTERNAL_TRANSPORT;
  }

  @Override
  public void answer(Response response, boolean last) {
    if (response instanceof Response.Failed failed) {
      fail(failed.toException());
      return;
    }
    if (response instanceof Response.Page page) {
      entries.addAll(page.entries());
    }
    if (last) {
      all.complete(entries);
    }
  }

  @Override
  public void fail(KvException failure) {
    if (failure.code() == ErrorCode.NOT_FOUND) {
      all.complete(List.of());
    } else {
      all.completeExceptionally(failure);
    }
  }

  @Override
  public boolean isReady() {
    return !all.isDone();
  }

  @Override
  public void onReady(Runnable task) {
    // This responder is ready until the request ends, so there is no transition to report.
  }

  @Override
  public boolean isCancelled() {
    return false;
  }
}
