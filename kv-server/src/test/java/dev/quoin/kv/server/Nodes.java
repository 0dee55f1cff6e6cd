package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts nodes on the reference engine and calls them over the loopback transport. */
final class Nodes {
  final LoopbackTransport network = LoopbackTransport.in(Platform.system());

  /** The loopback transport for clients. */
  final class ListenerTransport implements ServerTransportFactory {
    @Override
    public String name() {
      return LoopbackTransport.NAME;
    }

    @Override
    public ServerTransport create(Platform platform, Map<String, String> settings) {
      if (!settings.isEmpty()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT, "settings: " + settings + " (expected: none)");
      }
      return network.server();
    }
  }

  /** The loopback transport between nodes. */
  final class LoopbackPeers implements PeerTransportFactory {
    @Override
    public String name() {
      return LoopbackTransport.NAME;
    }

    @Override
    public PeerTransport create(Platform platform) {
      return network.peer();
    }
  }

  NodeParts parts(DispatchListener... listeners) {
    return new NodeParts(
        Platform.system(),
        List.of(new ReferenceEngineFactory()),
        List.of(new ListenerTransport()),
        List.of(new MmapLogFactory()),
        List.of(new LoopbackPeers()),
        List.of(listeners),
        StorageListener.NONE,
        ClusterListener.NONE);
  }

  static NodeConfig config(Path directory, String more) {
    return NodeConfig.parse(
        """
        quoin.node.name = test
        quoin.store { engine = reference, data = "%s" }
        quoin.listeners.main { transport = loopback, endpoint = "localhost:0" }
        %s
        """
            .formatted(directory, more),
        "test",
        Map.of());
  }

  static Request put(String key, String value) {
    return new Request.Put("default", utf8(key), utf8(value), PutOptions.ALWAYS);
  }

  static Request get(String key) {
    return new Request.Get("default", utf8(key), ReadOptions.DEFAULT);
  }

  Connection connect(ClientTransport client, Node node) throws Exception {
    return client
        .connect(node.endpoints().get("main"), Duration.ofSeconds(20))
        .get(20, TimeUnit.SECONDS);
  }

  /** Makes a call and waits for all its answers. */
  static List<Response> call(Connection connection, Request request) throws Exception {
    return call(connection, context(), request);
  }

  static RequestContext context() {
    return RequestContext.until(System.nanoTime() + Duration.ofSeconds(20).toNanos());
  }

  static List<Response> call(Connection connection, RequestContext context, Request request)
      throws Exception {
    try {
      return begin(connection, context, request).get(20, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof KvException failure) {
        throw failure;
      }
      throw e;
    } catch (TimeoutException e) {
      throw new AssertionError("no answer", e);
    }
  }

  static CompletableFuture<List<Response>> begin(
      Connection connection, RequestContext context, Request request) {
    CompletableFuture<List<Response>> end = new CompletableFuture<>();
    List<Response> answers = new ArrayList<>();
    connection
        .call(
            context,
            request,
            new AnswerListener() {
              @Override
              public void answered(Response response, boolean last) {
                answers.add(response);
                if (last) {
                  end.complete(answers);
                }
              }

              @Override
              public void failed(KvException failure) {
                end.completeExceptionally(failure);
              }
            })
        .request(1000);
    return end;
  }
}
