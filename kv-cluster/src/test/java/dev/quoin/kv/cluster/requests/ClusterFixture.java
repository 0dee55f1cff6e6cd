package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.RequestService.Caller;
import dev.quoin.kv.core.RequestService.Pages;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends requests to the {@link ClusterRequests} of one node of a {@link FakeCluster}. */
final class ClusterFixture implements AutoCloseable {
  static final int KEYSPACE_LIMIT = 6;

  /** The context of a caller without a session, shard map or read token. */
  static final RequestContext NO_SESSION = RequestContext.until(Long.MAX_VALUE);

  final FakeCluster cluster = new FakeCluster();
  final ClusterRequests requests =
      new ClusterRequests(
          cluster,
          new ClusterRequests.NewKeyspaces(SizeLimits.DEFAULT, KEYSPACE_LIMIT),
          () -> Map.of("node", "n1"),
          Platform.system().clock(),
          Platform.system().scheduler(),
          Runnable::run,
          HeapShare.WHOLE);

  ClusterFixture(Path directory) {
    this(directory, Feature.MIN_LEVEL);
  }

  ClusterFixture(Path directory, int featureLevel) {
    cluster.featureLevel = featureLevel;
    cluster.found(directory);
  }

  /** Returns a context with a read token, a shard map epoch and a forwarding hop count. */
  static RequestContext context(@Nullable Bytes token, long epoch, int hops) {
    return new RequestContext(
        Long.MAX_VALUE, 0, 0, 0, null, null, token, epoch, hops, RequestContext.NO_STAMP, false);
  }

  Response call(Request request) {
    return call(NO_SESSION, request);
  }

  Response call(RequestContext context, Request request) {
    RecordingCaller caller = new RecordingCaller();
    requests.execute(context, request, caller);
    return caller.now();
  }

  /** Sends a request as a Redis client does. */
  Response callSerially(Request request) {
    RecordingCaller caller = new RecordingCaller();
    caller.expectsSerialOrder = true;
    requests.execute(NO_SESSION, request, caller);
    return caller.now();
  }

  KvException failureOf(RequestContext context, Request request) {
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
      RecordingCaller caller = new RecordingCaller();
      pages.next(caller);
      all.add(caller.now());
    } while (pages.hasNext());
    return all;
  }

  static Request.Put put(String keyspace, String key, String value) {
    return new Request.Put(keyspace, utf8(key), utf8(value), PutOptions.ALWAYS);
  }

  static Request.Get get(String keyspace, String key) {
    return new Request.Get(keyspace, utf8(key), ReadOptions.DEFAULT);
  }

  /** Returns the shard that owns a key. */
  FakeShard shardOf(String keyspace, String key) {
    var map = cluster.shardMap();
    return (FakeShard) cluster.shard(map.shard(map.keyspace(keyspace), utf8(key)).group());
  }

  @Override
  public void close() {
    cluster.close();
  }

  /** Records the result of a request. */
  static final class RecordingCaller implements Caller {
    @Nullable Response response;
    @Nullable Throwable failure;
    boolean expectsSerialOrder;

    @Override
    public boolean expectsSerialOrder() {
      return expectsSerialOrder;
    }

    @Override
    public void answer(Response answer) {
      response = answer;
    }

    @Override
    public void fail(Throwable cause) {
      failure = cause;
    }

    /** Returns the response or throws the failure. The request must have completed. */
    Response now() {
      if (failure instanceof KvException known) {
        throw known;
      }
      if (response == null || failure != null) {
        throw new AssertionError("no response", failure);
      }
      return response;
    }
  }
}
