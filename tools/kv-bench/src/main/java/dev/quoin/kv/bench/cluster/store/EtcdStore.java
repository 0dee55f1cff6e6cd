package dev.quoin.kv.bench.cluster.store;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An etcd cluster, accessed asynchronously through jetcd. Calls go round-robin to the clients, each
 * of which has one connection to every endpoint.
 */
public final class EtcdStore extends Store implements AutoCloseable {
  public static final String NAME = "etcd";

  private final Payload payload;
  private final List<String> endpoints;
  private final List<Client> clients = new ArrayList<>();
  private final List<KV> stores = new ArrayList<>();
  private final ByteSequence[] keys;
  private final ByteSequence[] values;
  private final AtomicInteger turn = new AtomicInteger();

  /** Creates {@code clientCount} clients, which connect on first use. */
  public EtcdStore(List<String> endpoints, int clientCount, Payload payload) {
    super(NAME);
    this.payload = payload;
    this.endpoints = endpoints;
    this.keys = new ByteSequence[payload.keyCount()];
    this.values = new ByteSequence[payload.keyCount()];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = ByteSequence.from(payload.key(i));
      values[i] =
          i < Payload.VALUES ? ByteSequence.from(payload.value(i)) : values[i % Payload.VALUES];
    }
    String[] addresses = endpoints.stream().map(at -> "http://" + at).toArray(String[]::new);
    for (int i = 0; i < clientCount; i++) {
      // Use event loops, as the Quoin client does. They cost half as much as jetcd's default
      // threads.
      Client client = Client.builder().endpoints(addresses).useVertx().build();
      clients.add(client);
      stores.add(client.getKVClient());
    }
  }

  /** Describes the endpoints and the client for the report header. */
  public String describe() {
    return "%s, jetcd, %s connection(s) per member"
        .formatted(String.join(",", endpoints), clients.size());
  }

  @Override
  public CompletableFuture<?> call(Operation operation, int key) {
    KV store = stores.get(Math.floorMod(turn.getAndIncrement(), stores.size()));
    return operation == Operation.GET
        ? store
            .get(keys[key])
            .thenAccept(response ->
                payload.check(
                    response.getKvs().isEmpty() ? -1 : response.getKvs().get(0).getValue().size()))
        : store.put(keys[key], values[key]);
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
