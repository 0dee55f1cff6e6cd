package dev.quoin.kv.internal.call;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Usage;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A blocking keyspace that makes each call on an asynchronous one and waits for the result. */
public abstract class BlockingKeyspace implements Edits.Blocking {
  /** Bounds the memory of the pages in flight. */
  private static final int MAX_CONCURRENT_SCANS = 64;

  private final Edits.Async calls;

  protected BlockingKeyspace(Edits.Async calls) {
    this.calls = calls;
  }

  /** Waits for a call and returns its result, or throws its failure. */
  protected abstract <T> T await(CompletableFuture<T> call);

  @Override
  public String name() {
    return calls.name();
  }

  @Override
  public Duration timeout() {
    return calls.timeout();
  }

  @Override
  public Response.Updated update(Bytes key, Edit edit) {
    return await(calls.update(key, edit, Function.identity()));
  }

  @Override
  public Response.Transacted transact(Request.Transact request) {
    return await(calls.transact(request, Function.identity()));
  }

  @Override
  public Optional<Entry> get(Bytes key, ReadOptions options) {
    return await(calls.get(key, options));
  }

  @Override
  public Map<Bytes, Entry> getAll(Collection<Bytes> keys, ReadOptions options) {
    return await(calls.getAll(keys, options));
  }

  @Override
  public Version put(Bytes key, Bytes value, PutOptions options) {
    return await(calls.put(key, value, options));
  }

  @Override
  public Optional<Version> putIfAbsent(Bytes key, Bytes value) {
    return await(calls.putIfAbsent(key, value));
  }

  @Override
  public Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value) {
    return await(calls.compareAndSet(key, expected, value));
  }

  @Override
  public Optional<Instant> expiry(Bytes key) {
    return await(calls.expiry(key));
  }

  @Override
  public boolean delete(Bytes key, DeleteOptions options) {
    return await(calls.delete(key, options));
  }

  @Override
  public long deleteRange(KeyRange range) {
    return await(calls.deleteRange(range));
  }

  @Override
  public Version batch(Batch batch) {
    return await(calls.batch(batch));
  }

  @Override
  public Page scan(Scan scan) {
    return await(calls.scan(scan));
  }

  /** Reads one page of each scan, several at a time. */
  public List<Page> scanAll(List<Scan> scans) {
    List<Page> pages = new ArrayList<>(scans.size());
    Queue<CompletableFuture<Page>> sent = new ArrayDeque<>();
    try {
      for (Iterator<Scan> rest = scans.iterator(); rest.hasNext() || !sent.isEmpty(); ) {
        if (rest.hasNext() && sent.size() < MAX_CONCURRENT_SCANS) {
          sent.add(calls.scan(rest.next()));
        } else {
          pages.add(await(sent.remove()));
        }
      }
      return pages;
    } finally {
      sent.forEach(call -> call.cancel(false));
    }
  }

  @Override
  public long count(KeyRange range) {
    return await(calls.count(range));
  }

  @Override
  public Usage usage(KeyRange range) {
    return await(calls.usage(range));
  }
}
