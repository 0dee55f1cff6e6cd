package dev.quoin.kv.internal.call;

import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.transaction.TransactionalStore;
import dev.quoin.kv.internal.watch.ExpiryReads;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What Quoin's libraries need of a client's keyspace. Its calls have the keyspace's timeout. */
public interface RemoteKeyspace extends PlatformKeyspace, ExpiryReads {
  /** Returns the name of the keyspace. */
  String name();

  /** Executes a request, and blocks until it has a response. */
  Response execute(Request request);

  /** Executes a request without blocking. */
  CompletableFuture<Response> send(Request request, Duration timeout);

  /** Like {@link #send}, but the result does not wait for the application's continuations. */
  default CompletableFuture<Response> sendInBackground(Request request, Duration timeout) {
    return send(request, timeout);
  }

  @Override
  default Page scanWithOwnExpiries(Scan scan) {
    Response.Page page = (Response.Page) execute(new Request.Scan(name(), scan, 1, true, true));
    List<Entry> entries = page.entries();
    return new Page(
        entries, page.more() ? scan.after(entries.getLast().key(), entries.size()) : null);
  }

  /** Returns the store of this keyspace's client. */
  TransactionalStore transactions();

  /** Returns a view whose gets are {@linkplain RequestContext#isValidated validated}. */
  Keyspace validatedReads();

  /**
   * Passes every call of this client, in any keyspace, to an observer.
   *
   * @return a task that removes the observer
   */
  Runnable observe(CallObserver observer);
}
