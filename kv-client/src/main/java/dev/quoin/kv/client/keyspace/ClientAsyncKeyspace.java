package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Usage;
import dev.quoin.kv.Version;
import dev.quoin.kv.api.internal.DurableReads;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.call.DurabilityTokens;
import dev.quoin.kv.internal.call.Edits;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous API of a remote keyspace. Translates operations into requests and responses into
 * results. The future of every single operation is a {@link CallFuture}.
 */
public final class ClientAsyncKeyspace implements Edits.Async {
  final Calls calls;
  private final String name;
  private final Duration timeout;
  private final long timeoutNanos;

  /** Whether this view makes the scans of an accepted {@link #page} call. */
  private final boolean isPaging;

  public ClientAsyncKeyspace(Calls calls, String name, Duration timeout) {
    this(calls, name, timeout, false);
  }

  private ClientAsyncKeyspace(Calls calls, String name, Duration timeout, boolean isPaging) {
    this.isPaging = isPaging;
    Arguments.checkTimeout(timeout);
    this.calls = calls;
    this.name = name;
    this.timeout = timeout;
    this.timeoutNanos = Arguments.nanos(timeout);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public ClientAsyncKeyspace withTimeout(Duration other) {
    return new ClientAsyncKeyspace(calls, name, other);
  }

  ClientAsyncKeyspace validatedReads() {
    return new ClientAsyncKeyspace(calls.validated(), name, timeout);
  }

  /** Returns a view for the gets of a call that may write to a standalone node. */
  ClientAsyncKeyspace durableIf(DurableReads.Ends ends) {
    return new ClientAsyncKeyspace(calls.withReadToken(DurabilityTokens.of(ends)), name, timeout);
  }

  /** Asks a node for the id of its standalone store, or else of its cluster. */
  CallFuture<String> storeId() {
    return calls.call(
        timeoutNanos,
        new Request.Describe(),
        Response.Described.class,
        node ->
            node.facts().getOrDefault(Facts.INSTANCE, node.facts().getOrDefault("cluster", "")));
  }

  /** Returns the store that this keyspace's watches poll. */
  ClientWatches watches() {
    return new ClientWatches(calls, timeoutNanos);
  }

  @Override
  public CallFuture<Optional<Entry>> get(Bytes key, ReadOptions options) {
    Objects.requireNonNull(options, "options");
    EscapedWrites.recordRead(calls.accepted(), name, key);
    Request request = new Request.Get(name, key, options);
    return call(key, request, Response.Found.class, found -> Optional.ofNullable(found.entry()));
  }

  @Override
  public CallFuture<Map<Bytes, Entry>> getAll(Collection<Bytes> keys, ReadOptions options) {
    Objects.requireNonNull(options, "options");
    EscapedWrites.recordReads(calls.accepted(), name, keys);
    Request request = new Request.GetAll(name, List.copyOf(keys), options);
    return calls.call(
        timeoutNanos, request, Response.Entries.class, found -> byKey(found.entries()));
  }

  private static Map<Bytes, Entry> byKey(List<Entry> entries) {
    Map<Bytes, Entry> found = new LinkedHashMap<>();
    entries.forEach(entry -> found.put(entry.key(), entry));
    return found;
  }

  @Override
  public CallFuture<Version> put(Bytes key, Bytes value, PutOptions options) {
    Request request = putRequest(key, value, options);
    return call(
        key,
        request,
        response -> {
          if (response instanceof Response.ConditionFailed failed) {
            throw failed.toException(name, key, options.expectedVersion());
          }
          return Calls.as(Response.Written.class, response, request).version();
        });
  }

  @Override
  public CallFuture<Optional<Version>> putIfAbsent(Bytes key, Bytes value) {
    return putIf(key, value, PutOptions.ifAbsent());
  }

  @Override
  public CallFuture<Optional<Version>> compareAndSet(Bytes key, Version expected, Bytes value) {
    Objects.requireNonNull(expected, "expected");
    return putIf(key, value, PutOptions.ifVersion(expected));
  }

  private CallFuture<Optional<Version>> putIf(Bytes key, Bytes value, PutOptions options) {
    Request request = putRequest(key, value, options);
    return call(
        key,
        request,
        response ->
            response instanceof Response.ConditionFailed
                ? Optional.<Version>empty()
                : Optional.of(Calls.as(Response.Written.class, response, request).version()));
  }

  private Request putRequest(Bytes key, Bytes value, PutOptions options) {
    EscapedWrites.checkWrite(name);
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(options, "options");
    return new Request.Put(name, key, value, options);
  }

  @Override
  public CallFuture<Optional<Instant>> expiry(Bytes key) {
    Request request = new Request.GetExpiry(name, key, ReadOptions.DEFAULT);
    return call(
        key,
        request,
        Response.Lifetime.class,
        found ->
            found.expiresAtMillis() == 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(found.expiresAtMillis())));
  }

  @Override
  public <T> CallFuture<T> update(Bytes key, Edit edit, Function<Response.Updated, T> result) {
    EscapedWrites.checkWrite(name);
    return call(key, new Request.Update(name, key, edit), Response.Updated.class, result);
  }

  @Override
  public <T> CallFuture<T> transact(
      Request.Transact request, Function<Response.Transacted, T> result) {
    EscapedWrites.checkWrite(name);
    return calls.call(timeoutNanos, request, Response.Transacted.class, result);
  }

  @Override
  public CallFuture<Boolean> delete(Bytes key, DeleteOptions options) {
    EscapedWrites.checkWrite(name);
    Objects.requireNonNull(options, "options");
    Request request = new Request.Delete(name, key, options);
    return call(
        key,
        request,
        response -> {
          if (response instanceof Response.ConditionFailed failed) {
            throw failed.toException(name, key, options.expectedVersion());
          }
          return Calls.as(Response.Counted.class, response, request).count() > 0;
        });
  }

  @Override
  public CallFuture<Long> deleteRange(KeyRange range) {
    EscapedWrites.checkWrite(name);
    Request.DeleteRange request =
        new Request.DeleteRange(name, Objects.requireNonNull(range, "range"));
    return calls.call(
        (context, whole, reply) -> new RangeRemoval(calls, context, request, reply).start(),
        timeoutNanos,
        request,
        response -> Calls.as(Response.Counted.class, response, request).count());
  }

  @Override
  public CallFuture<Version> batch(Batch batch) {
    EscapedWrites.checkWrite(name);
    Request request = new Request.Batch(name, Objects.requireNonNull(batch, "batch"));
    return calls.call(timeoutNanos, request, Response.Written.class, Response.Written::version);
  }

  @Override
  public CallFuture<Page> scan(Scan scan) {
    Request request = new Request.Scan(name, Objects.requireNonNull(scan, "scan"), 1);
    return isPaging
        ? calls.accepted().continueWith(() -> send(scan, request))
        : send(scan, request);
  }

  private CallFuture<Page> send(Scan scan, Request request) {
    return calls.call(timeoutNanos, request, Response.Page.class, page -> toPage(scan, page));
  }

  /** Counts the scans as one call, so that closing the client waits for the last of them. */
  @Override
  public CompletableFuture<ResultPage<Entry>> page(Scan scan, int size, @Nullable String token) {
    if (isPaging) {
      return Edits.Async.super.page(scan, size, token);
    }
    Objects.requireNonNull(scan, "scan");
    KvException refusal = calls.accepted().accept(AcceptedCalls.CALL_BYTES);
    if (refusal != null) {
      return CallFuture.refused(refusal);
    }
    CompletableFuture<ResultPage<Entry>> scans =
        new ClientAsyncKeyspace(calls, name, timeout, true).page(scan, size, token);
    return Futures.unwrapping(
        scans.whenComplete((page, failure) -> calls.accepted().finish(AcceptedCalls.CALL_BYTES)));
  }

  private static Page toPage(Scan scan, Response.Page page) {
    List<Entry> entries = page.entries();
    int last = entries.size() - 1;
    @Nullable Scan next =
        page.more() && last >= 0 ? scan.after(entries.get(last).key(), entries.size()) : null;
    return new Page(entries, next);
  }

  @Override
  public CallFuture<Long> count(KeyRange range) {
    Request request = new Request.Count(name, Objects.requireNonNull(range, "range"));
    return calls.call(timeoutNanos, request, Response.Counted.class, Response.Counted::count);
  }

  @Override
  public CallFuture<Usage> usage(KeyRange range) {
    Request request = new Request.Count(name, Objects.requireNonNull(range, "range"), true);
    return calls.call(timeoutNanos, request, Response.Counted.class, Response.Counted::usage);
  }

  private <R extends Response, T> CallFuture<T> call(
      Bytes key, Request request, Class<R> kind, Function<R, T> decoder) {
    return call(key, request, response -> decoder.apply(Calls.as(kind, response, request)));
  }

  /** Starts a call for one key. An invalid key fails the returned future instead of throwing. */
  private <T> CallFuture<T> call(Bytes key, Request request, Function<Response, T> decoder) {
    try {
      Arguments.checkKey(name, key);
    } catch (KvException e) {
      return CallFuture.refused(e);
    }
    return calls.call(timeoutNanos, request, decoder);
  }
}
