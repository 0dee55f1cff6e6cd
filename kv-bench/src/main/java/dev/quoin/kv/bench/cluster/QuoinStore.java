package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Our nodes, by one {@link KvClient} as it is unless told otherwise. */
final class QuoinStore implements Store {
  static final String NAME = "quoin";

  private final Payload payload;
  private final List<String> endpoints;
  private final KvClient client;
  private final AsyncKeyspace keyspace;

  /** Makes a client with so many event loops; connects when it is first called. */
  QuoinStore(List<String> endpoints, int threads, Payload payload) {
    this.payload = payload;
    this.endpoints = endpoints;
    this.client =
        KvClient.builder()
            .transport(NettyTransport.client(NettyOptions.builder().threads(threads).build()))
            .endpoints(endpoints.toArray(String[]::new))
            .build();
    this.keyspace = client.keyspace(Kv.DEFAULT_KEYSPACE).async();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String describe() {
    return String.join(",", endpoints) + ", KvClient with its defaults";
  }

  /** Returns a further client of the same nodes, which the caller closes. */
  QuoinStore another() {
    return new QuoinStore(endpoints, 1, payload);
  }

  /** Returns the client, for what no other store has. */
  KvClient client() {
    return client;
  }

  @Override
  public CompletableFuture<?> call(Operation operation, int key) {
    return operation == Operation.GET
        ? keyspace
            .get(payload.keyBytes(key))
            .thenAccept(
                entry -> payload.check(entry.map(found -> found.value().length()).orElse(-1)))
        : keyspace.put(payload.keyBytes(key), payload.valueBytes(key));
  }

  @Override
  public void close() {
    client.close();
  }
}
