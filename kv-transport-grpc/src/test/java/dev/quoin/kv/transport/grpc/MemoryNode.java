package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;

/** A node of one thread's wit: sorted maps, answered where the request arrives. */
public final class MemoryNode implements RequestHandler {
  private final Map<String, Map<Bytes, Entry>> keyspaces = new TreeMap<>();
  private long index;

  /** Serves at a port until the process is ended: {@code MemoryNode 7401}. */
  public static void main(String[] arguments) throws InterruptedException {
    Endpoint endpoint = new Endpoint("127.0.0.1", Integer.parseInt(arguments[0]));
    try (Listener listener =
        GrpcTransport.server().listen(ListenOptions.at(endpoint), new MemoryNode())) {
      System.out.println("listening at " + listener.endpoint());
      new CountDownLatch(1).await();
    }
  }

  @Override
  public synchronized void handle(RequestContext context, Request request, Responder responder) {
    if (request instanceof Request.Scan scan) {
      new Pages(responder, scan).start();
    } else if (request instanceof Request.Watch) {
      responder.fail(KvException.notApplied(ErrorCode.UNSUPPORTED, "no watches here"));
    } else {
      responder.answer(answer(request), true);
    }
  }

  private Response answer(Request request) {
    if (request instanceof Request.Get get) {
      return new Response.Found(map(get.keyspace()).get(get.key()));
    }
    if (request instanceof Request.GetAll get) {
      return new Response.Entries(
          get.keys().stream()
              .map(map(get.keyspace())::get)
              .filter(entry -> entry != null)
              .toList());
    }
    if (request instanceof Request.Put put) {
      return put(put);
    }
    if (request instanceof Request.Update) {
      return new Response.Updated(null, 0);
    }
    if (request instanceof Request.GetExpiry) {
      return Response.Lifetime.NOTHING;
    }
    if (request instanceof Request.Delete delete) {
      return delete(delete);
    }
    if (request instanceof Request.DeleteRange delete) {
      Predicate<Bytes> inRange = delete.range()::contains;
      int before = map(delete.keyspace()).size();
      map(delete.keyspace()).keySet().removeIf(inRange);
      return new Response.Removed(before - map(delete.keyspace()).size(), false);
    }
    if (request instanceof Request.Batch batch) {
      return batch(batch);
    }
    if (request instanceof Request.Count count) {
      return new Response.Counted(entries(count.keyspace(), count.range()).size());
    }
    if (request instanceof Request.Many many) {
      return new Response.Many(many.requests().stream().map(this::part).toList());
    }
    if (request instanceof Request.Transact transact) {
      return transact(transact);
    }
    if (request instanceof Request.ListKeyspaces) {
      return new Response.Names(List.copyOf(keyspaces.keySet()));
    }
    if (request instanceof Request.Describe) {
      return new Response.Described(Map.of("engine", "memory"));
    }
    if (request instanceof Request.ListReplicas) {
      return new Response.Replicas(List.of());
    }
    return Response.Done.INSTANCE;
  }

  private Response transact(Request.Transact transact) {
    boolean holds = transact.checks().stream().allMatch(this::holds);
    return new Response.Transacted(
        holds ? Response.Transacted.SUCCEEDED : 0,
        (holds ? transact.then() : transact.otherwise())
            .stream()
                .map(this::answer)
                .map(answer -> answer instanceof Response.Written ? Response.Done.INSTANCE : answer)
                .toList());
  }

  private boolean holds(Check check) {
    if (!(check instanceof Check.Unchanged one)) {
      return false;
    }
    Entry found = map(one.keyspace()).get(one.key());
    return Objects.equals(found == null ? null : found.version(), one.version());
  }

  private Response part(Request part) {
    try {
      return answer(part);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  private Response put(Request.Put put) {
    Map<Bytes, Entry> map = map(put.keyspace());
    Entry found = map.get(put.key());
    Version expected = put.options().expectedVersion();
    boolean holds =
        put.options().mustBeAbsent()
            ? found == null
            : expected == null || (found != null && found.version().equals(expected));
    if (!holds) {
      return new Response.ConditionFailed(found == null ? null : found.version());
    }
    Version version = new Version(++index, 0);
    map.put(put.key(), new Entry(put.key(), put.value(), version));
    return new Response.Written(version);
  }

  private Response delete(Request.Delete delete) {
    Map<Bytes, Entry> map = map(delete.keyspace());
    Entry found = map.get(delete.key());
    Version expected = delete.options().expectedVersion();
    if (expected != null && (found == null || !found.version().equals(expected))) {
      return new Response.ConditionFailed(found == null ? null : found.version());
    }
    return new Response.Counted(map.remove(delete.key()) == null ? 0 : 1);
  }

  private Response batch(Request.Batch batch) {
    Version version = new Version(++index, 0);
    Map<Bytes, Entry> map = map(batch.keyspace());
    for (Batch.Write write : batch.batch().writes()) {
      if (write instanceof Batch.Put put) {
        map.put(put.key(), new Entry(put.key(), put.value(), version));
      } else {
        map.remove(write.key());
      }
    }
    return new Response.Written(version);
  }

  private Map<Bytes, Entry> map(String keyspace) {
    if (keyspace.isEmpty() || keyspace.startsWith("-")) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "keyspace: '" + keyspace + "' (expected: a name)");
    }
    return keyspaces.computeIfAbsent(keyspace, name -> new TreeMap<>());
  }

  private List<Entry> entries(String keyspace, KeyRange range) {
    return map(keyspace).values().stream().filter(entry -> range.contains(entry.key())).toList();
  }

  /** The pages of one scan, made when the responder is ready for them. */
  private final class Pages {
    private final Responder responder;
    private final int pageBytes;
    private final Queue<Entry> rest;

    Pages(Responder responder, Request.Scan request) {
      this.responder = responder;
      this.pageBytes = request.scan().pageBytes();
      List<Entry> all = new ArrayList<>(entries(request.keyspace(), request.scan().range()));
      if (request.scan().isReverse()) {
        java.util.Collections.reverse(all);
      }
      this.rest =
          new ArrayDeque<>(all.subList(0, (int) Math.min(all.size(), request.scan().limit())));
    }

    void start() {
      responder.onReady(this::proceed);
      proceed();
    }

    synchronized void proceed() {
      boolean over = false;
      while (!over && responder.isReady()) {
        List<Entry> page = new ArrayList<>();
        int bytes = 0;
        while (!rest.isEmpty() && bytes < pageBytes) {
          Entry next = rest.remove();
          bytes += next.key().length() + next.value().length();
          page.add(next);
        }
        over = rest.isEmpty();
        responder.answer(new Response.Page(page, !over), over);
      }
    }
  }
}
