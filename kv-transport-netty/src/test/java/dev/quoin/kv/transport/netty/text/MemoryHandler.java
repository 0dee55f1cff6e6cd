package dev.quoin.kv.transport.netty.text;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/**
 * A node in memory: a sorted map for each keyspace, and an executor that decides when and where a
 * request is carried out. A key that begins with {@code fail:} fails with the code it names.
 * Thread-safe.
 */
public final class MemoryHandler implements RequestHandler {
  private static final long MAX_ANSWER_BYTES = 1 << 20;

  private final Map<String, NavigableMap<Bytes, Entry>> keyspaces = new HashMap<>();
  private final Map<String, MemoryUpdates> expiries = new HashMap<>();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final Executor executor;
  private long version;

  /** Makes a node that answers before it returns. */
  public MemoryHandler() {
    this(Runnable::run);
  }

  /** Makes a node whose requests are carried out by {@code executor}. */
  public MemoryHandler(Executor executor) {
    this.executor = executor;
  }

  /** Returns what was asked so far. */
  public List<Request> requests() {
    return requests;
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (requests.size() < 10_000) {
      requests.add(request);
    }
    executor.execute(
        () -> {
          try {
            responder.answer(execute(request), true);
          } catch (KvException e) {
            responder.fail(e);
          }
        });
  }

  private NavigableMap<Bytes, Entry> keyspace(String name) {
    MemoryUpdates expiry = expiry(name);
    NavigableMap<Bytes, Entry> entries = keyspaces.computeIfAbsent(name, made -> new TreeMap<>());
    entries.keySet().removeIf(expiry::hasExpired);
    return entries;
  }

  private MemoryUpdates expiry(String keyspace) {
    return expiries.computeIfAbsent(keyspace, made -> new MemoryUpdates());
  }

  private Response update(Request.Update update) {
    mayFail(update.key());
    Entry found = keyspace(update.keyspace()).get(update.key());
    Bytes value = found == null ? null : found.value();
    long number = 0;
    if (update.edit() instanceof Edit.Expire expire) {
      if (value == null || !expiry(update.keyspace()).mayExpire(update.key(), expire)) {
        return new Response.Updated(null, 0);
      }
      return new Response.Updated(write(update, value, expire.expiry()), 0);
    } else if (update.edit() instanceof Edit.Increment increment) {
      number = MemoryUpdates.sum(value, increment.delta());
      value = Bytes.utf8(Long.toString(number));
    } else if (update.edit() instanceof Edit.Append append) {
      value = value == null ? append.suffix() : value.concat(append.suffix());
      number = value.length();
    }
    return new Response.Updated(write(update, value, Expiry.KEPT), number);
  }

  private Version write(Request.Update update, Bytes value, Expiry expiry) {
    PutOptions options = PutOptions.ALWAYS.expires(expiry);
    return ((Response.Written)
            put(new Request.Put(update.keyspace(), update.key(), value, options)))
        .version();
  }

  private static void mayFail(Bytes key) {
    if (key.isEmpty() || "fdt".indexOf(key.byteAt(0)) < 0) {
      return;
    }
    String text = key.toUtf8();
    if (text.startsWith("throw:")) {
      throw new IllegalStateException("injected bug");
    }
    if (text.startsWith("fail:")) {
      throw KvException.notApplied(ErrorCode.valueOf(text.substring(5)), "injected failure");
    }
    if (text.startsWith("doubt:")) {
      throw new KvException(
          ErrorCode.valueOf(text.substring(6)), Outcome.IN_DOUBT, "injected failure");
    }
  }

  /** Carries out a request. */
  public synchronized Response execute(Request request) {
    if (request instanceof Request.Get get) {
      mayFail(get.key());
      return new Response.Found(keyspace(get.keyspace()).get(get.key()));
    } else if (request instanceof Request.Put put) {
      return put(put);
    } else if (request instanceof Request.Update update) {
      return update(update);
    } else if (request instanceof Request.GetExpiry get) {
      boolean exists = keyspace(get.keyspace()).containsKey(get.key());
      return new Response.Lifetime(
          exists, exists ? expiry(get.keyspace()).expiresAt(get.key()) : 0);
    } else if (request instanceof Request.ListKeyspaces) {
      return new Response.Names(List.copyOf(keyspaces.keySet()));
    } else if (request instanceof Request.Delete delete) {
      return delete(delete);
    } else if (request instanceof Request.GetAll all) {
      all.keys().forEach(MemoryHandler::mayFail);
      NavigableMap<Bytes, Entry> entries = keyspace(all.keyspace());
      List<Entry> found =
          all.keys().stream().filter(entries::containsKey).map(entries::get).toList();
      if (found.stream().mapToLong(entry -> entry.value().length()).sum() > MAX_ANSWER_BYTES) {
        throw KvException.notApplied(ErrorCode.TOO_LARGE, "ask for fewer at a time");
      }
      return new Response.Entries(found);
    } else if (request instanceof Request.Batch batch) {
      for (Batch.Write write : batch.batch().writes()) {
        Batch.Put put = (Batch.Put) write;
        put(new Request.Put(batch.keyspace(), put.key(), put.value(), PutOptions.ALWAYS));
      }
      return new Response.Written(new Version(version, 0));
    } else if (request instanceof Request.Scan scan) {
      return page(keyspace(scan.keyspace()), scan.scan());
    } else if (request instanceof Request.Count count) {
      return new Response.Counted(keyspace(count.keyspace()).size());
    } else if (request instanceof Request.DeleteRange range) {
      NavigableMap<Bytes, Entry> entries = keyspace(range.keyspace());
      entries.pollFirstEntry();
      return new Response.Removed(1, !entries.isEmpty());
    } else if (request instanceof Request.Many many) {
      return new Response.Many(many.requests().stream().map(this::part).toList());
    } else if (request instanceof Request.Transact transact) {
      return transact(transact);
    } else if (request instanceof Request.Describe) {
      return new Response.Described(Map.of("engine", "memory"));
    }
    return Response.Done.INSTANCE;
  }

  /** All or nothing, as of every node. */
  private Response transact(Request.Transact transact) {
    int failed =
        IntStream.range(0, transact.checks().size())
            .filter(i -> !holds(transact.checks().get(i)))
            .findFirst()
            .orElse(Response.Transacted.SUCCEEDED);
    boolean holds = failed == Response.Transacted.SUCCEEDED;
    Map<String, NavigableMap<Bytes, Entry>> before = new HashMap<>();
    keyspaces.forEach((name, entries) -> before.put(name, new TreeMap<>(entries)));
    try {
      return new Response.Transacted(
          failed,
          (holds ? transact.then() : transact.otherwise())
              .stream().map(this::execute).map(MemoryHandler::withoutVersion).toList());
    } catch (KvException e) {
      keyspaces.clear();
      keyspaces.putAll(before);
      throw e;
    }
  }

  private boolean holds(Check check) {
    Check.Unchanged one = (Check.Unchanged) check;
    Entry found = keyspace(one.keyspace()).get(one.key());
    return Objects.equals(found == null ? null : found.version(), one.version());
  }

  private static Response withoutVersion(Response answer) {
    return answer instanceof Response.Written
        ? Response.Done.INSTANCE
        : answer instanceof Response.Updated updated
            ? new Response.Updated(null, updated.number())
            : answer;
  }

  private Response delete(Request.Delete delete) {
    mayFail(delete.key());
    NavigableMap<Bytes, Entry> entries = keyspace(delete.keyspace());
    Entry found = entries.get(delete.key());
    Version expected = delete.options().expectedVersion();
    if (expected != null && (found == null || !expected.equals(found.version()))) {
      return new Response.ConditionFailed(found == null ? null : found.version());
    }
    return new Response.Counted(entries.remove(delete.key()) == null ? 0 : 1);
  }

  private Response part(Request request) {
    try {
      return execute(request);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  private Response put(Request.Put put) {
    mayFail(put.key());
    NavigableMap<Bytes, Entry> entries = keyspace(put.keyspace());
    Entry found = entries.get(put.key());
    Version expected = put.options().expectedVersion();
    boolean holds =
        put.options().mustBeAbsent()
            ? found == null
            : expected == null || (found != null && expected.equals(found.version()));
    if (!holds) {
      return new Response.ConditionFailed(found == null ? null : found.version());
    }
    MemoryUpdates expiry = expiry(put.keyspace());
    if (found == null) {
      expiry.forget(put.key());
    }
    expiry.set(put.key(), put.options().expiry());
    Version written = new Version(++version, 0);
    entries.put(put.key(), new Entry(put.key(), put.value(), written));
    return new Response.Written(written);
  }

  private static Response page(NavigableMap<Bytes, Entry> entries, Scan scan) {
    KeyRange range = scan.range();
    List<Entry> page = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : (scan.isReverse() ? entries.descendingMap() : entries).values()) {
      if (!range.contains(entry.key())) {
        continue;
      }
      if (page.size() == scan.limit() || bytes >= scan.pageBytes()) {
        return new Response.Page(page, page.size() < scan.limit());
      }
      mayFail(entry.key().slice(Math.min(1, entry.key().length()), entry.key().length()));
      bytes += entry.key().length() + entry.value().length();
      page.add(scan.isKeysOnly() ? new Entry(entry.key(), Bytes.EMPTY, entry.version()) : entry);
    }
    return new Response.Page(page, false);
  }
}
