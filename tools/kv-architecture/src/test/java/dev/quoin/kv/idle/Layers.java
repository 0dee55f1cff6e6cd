package dev.quoin.kv.idle;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.jcache.QuoinCachingProvider;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentMap;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;

/** The layers over one store, which the application uses either directly or through its node. */
final class Layers implements AutoCloseable {
  final RecordStore records;
  final Table<String, String> table;
  final WorkQueue<String> queue;
  final Cache<String, String> cache;
  private final Kv kv;
  private final Node node;
  private final Endpoint endpoint;
  private final KvClient client;
  private final CacheManager caches;

  Layers(EmbeddedKv store, boolean usesClient, boolean isWrapped) {
    String anyPort = "quoin.listeners.main.endpoint = \"127.0.0.1:0\"";
    node =
        Node.builder().store(store).settings(NodeSettings.parse(anyPort, "test", Map.of())).start();
    endpoint = Objects.requireNonNull(node.endpoints().get("main"));
    client =
        KvClient.builder()
            .transport(NettyTransport.client())
            .endpoints(endpoint.toString())
            .build();
    Kv own = usesClient ? client : store;
    kv = isWrapped ? Wrappers.wrap(Kv.class, own) : own;
    records = RecordStore.of(kv, "shop");
    table = records.table("rows", String.class, Codec.utf8());
    queue = records.queue("jobs", Codec.utf8());
    Properties properties = new Properties();
    properties.put(QuoinCachingProvider.KV, kv);
    caches = new QuoinCachingProvider().getCacheManager(null, null, properties);
    cache =
        caches.createCache(
            "cache",
            new MutableConfiguration<String, String>().setTypes(String.class, String.class));
    // The first keyspace and the first expiry each take a sync of their own.
    redis("SET first v EX 1000");
  }

  ConcurrentMap<String, String> map() {
    return kv.keyspace("map").typed(Codec.utf8(), Codec.utf8()).asMap();
  }

  /** Sends an inline Redis command on a new connection, and returns the first line of its reply. */
  String redis(String command) {
    try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
      return String.valueOf(
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Leaves the store open. */
  @Override
  public void close() {
    caches.close();
    client.close();
    node.close();
  }
}
