package dev.quoin.kv.server.cluster;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.server.dispatch.RequestService.Caller;
import dev.quoin.kv.server.dispatch.RequestService.Pages;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A node of a cluster, and who asks it. */
final class World implements AutoCloseable {
  static final int KEYSPACE_LIMIT = 6;

  /** Of somebody who knows of no map and has no session. */
  static final RequestContext PLAIN = RequestContext.until(Long.MAX_VALUE);

  final FakeCluster cluster = new FakeCluster();
  final ClusterRequests requests =
      new ClusterRequests(
          cluster,
          new ClusterRequests.NewKeyspaces(1 << 20, KEYSPACE_LIMIT),
          () -> Map.of("node", "n1"),
          Platform.system().clock(),
          Platform.system().scheduler(),
          Runnable::run);

  World(Path directory) {
    cluster.found(directory);
  }

  /** Returns the context of a caller who goes by a map, or brings a token, or is sent on. */
  static RequestContext context(@Nullable Bytes token, long epoch, int hops) {
    return new RequestContext(Long.MAX_VALUE, 0, 0, 0, null, null, token, epoch, hops);
  }

  Response call(Request request) {
    return call(PLAIN, request);
  }

  Response call(RequestContext context, Request request) {
    Told told = new Told();
    requests.execute(context, request, told);
    return told.now();
  }

  KvException refusal(RequestContext context, Request request) {
    try {
      throw new AssertionError("answered: " + call(context, request));
    } catch (KvException e) {
      return e;
    }
  }

  /** Reads all pages of a scan. */
  List<Response> pages(RequestContext context, Request.Scan scan) {
    Pages pages = requests.scan(context, scan);
    List<Response> all = new ArrayList<>();
    do {
      Told told = new Told();
      pages.next(told);
      all.add(told.now());
    } while (pages.hasNext());
    return all;
  }

  static Request.Put put(String keyspace, String key, String value) {
    return new Request.Put(keyspace, utf8(key), utf8(value), PutOptions.ALWAYS);
  }

  static Request.Get get(String keyspace, String key) {
    return new Request.Get(keyspace, utf8(key), ReadOptions.DEFAULT);
  }

  /** Returns the shard that a key of a keyspace lives in. */
  FakeShard shardOf(String keyspace, String key) {
    var map = cluster.shardMap();
    return (FakeShard) cluster.shard(map.shard(map.keyspace(keyspace), utf8(key)).group());
  }

  @Override
  public void close() {
    cluster.close();
  }

  /** Keeps what it is told, which it must be before it is asked. */
  private static final class Told implements Caller {
    private final CompletableFuture<Response> what = new CompletableFuture<>();

    @Override
    public void answer(Response response) {
      what.complete(response);
    }

    @Override
    public void fail(Throwable failure) {
      what.completeExceptionally(failure);
    }

    Response now() {
      if (!what.isDone()) {
        throw new AssertionError("neither answered nor failed");
      }
      try {
        return what.join();
      } catch (CompletionException e) {
        if (e.getCause() instanceof KvException known) {
          throw known;
        }
        throw e;
      }
    }
  }
}
