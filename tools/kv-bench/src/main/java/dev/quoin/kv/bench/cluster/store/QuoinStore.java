package dev.quoin.kv.bench.cluster.store;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A Quoin cluster, accessed through one {@link KvClient} with default settings. */
public final class QuoinStore extends Store implements AutoCloseable {
  public static final String NAME = "quoin";
  public static final String GRPC_NAME = "quoin-grpc";

  private final Payload payload;
  private final List<String> endpoints;
  private final KvClient client;
  private final Keyspace blocking;
  private final AsyncKeyspace keyspace;

  /** Creates a client with the given number of event loop threads. It connects on first use. */
  public QuoinStore(List<String> endpoints, int threads, Payload payload) {
    this(
        NAME,
        NettyTransport.client(NettyOptions.builder().threads(threads).build()),
        endpoints,
        payload);
  }

  private QuoinStore(
      String name, ClientTransport transport, List<String> endpoints, Payload payload) {
    super(name);
    this.payload = payload;
    this.endpoints = endpoints;
    this.client =
        KvClient.builder().transport(transport).endpoints(endpoints.toArray(String[]::new)).build();
    this.blocking = client.keyspace(Kv.DEFAULT_KEYSPACE);
    this.keyspace = blocking.async();
  }

  /** Describes the endpoints and the client for the report header. */
  public String describe() {
    return String.join(",", endpoints) + ", KvClient with default settings";
  }

  /** Returns a store with a separate client for the same nodes. The caller must close it. */
  public QuoinStore another() {
    return new QuoinStore(endpoints, 1, payload);
  }

  /**
   * Returns a store for the gRPC listeners of the same cluster. The caller must close it.
   *
   * @throws IOException if no node has such a listener
   */
  public QuoinStore overGrpc(int threads) throws IOException {
    List<String> listeners =
        client.admin().map().nodes().values().stream()
            .map(node -> node.endpoints().get(GrpcTransport.NAME))
            .filter(Objects::nonNull)
            .map(Object::toString)
            .toList();
    if (listeners.isEmpty()) {
      throw new IOException("no node of the cluster has a gRPC listener; add one, or omit --grpc");
    }
    return new QuoinStore(
        GRPC_NAME,
        GrpcTransport.client(GrpcOptions.defaults().threads(threads)),
        listeners,
        payload);
  }

  /** Returns the client, for Quoin-specific operations. */
  public KvClient client() {
    return client;
  }

  /** Returns a view of another keyspace, or with other options, that shares this client. */
  public Store with(String name, PutOptions writing, ReadOptions reading) {
    AsyncKeyspace other = client.keyspace(name).async();
    return new Store("keyspace " + name) {
      @Override
      public CompletableFuture<?> call(Operation operation, int key) {
        return send(other, writing, reading, operation, key);
      }
    };
  }

  @Override
  public CompletableFuture<?> call(Operation operation, int key) {
    return send(keyspace, PutOptions.ALWAYS, ReadOptions.DEFAULT, operation, key);
  }

  @Override
  void put(int key) {
    blocking.put(payload.keyBytes(key), payload.valueBytes(key));
  }

  private CompletableFuture<?> send(
      AsyncKeyspace target, PutOptions writing, ReadOptions reading, Operation operation, int key) {
    return operation == Operation.GET
        ? target
            .get(payload.keyBytes(key), reading)
            .thenAccept(
                entry -> payload.check(entry.map(found -> found.value().length()).orElse(-1)))
        : target.put(payload.keyBytes(key), payload.valueBytes(key), writing);
  }

  @Override
  public void close() {
    client.close();
  }
}
