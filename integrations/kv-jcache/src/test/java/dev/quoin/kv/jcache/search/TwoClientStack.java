package dev.quoin.kv.jcache.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.jcache.QuoinCachingProvider;
import dev.quoin.kv.nearcache.NearCache;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.SkippingTime;
import dev.quoin.kv.tck.search.Run;
import dev.quoin.kv.tck.search.Stack;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;

/** A standalone node with two clients, each with a JCache cache. One of them has near caches. */
final class TwoClientStack implements Stack {
  /** Long enough for a busy machine, and for the time that a program skips. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  enum Client {
    NEAR,
    OTHER
  }

  /** The client that {@link #kv} returns. */
  Client current = Client.NEAR;

  final NearModel nearModel = new NearModel();
  final JCacheModel cacheModel;

  private final SkippingTime time = new SkippingTime();
  private final Path data;
  private final Map<Client, Kv> clients = new EnumMap<>(Client.class);
  private final Map<Client, Cache<String, Integer>> caches = new EnumMap<>(Client.class);
  private final Map<String, NearCache<Bytes, Bytes>> nearCaches = new HashMap<>();
  private Closers running = new Closers();

  /** Half of the seeds have no listeners, whose watch would soon refresh a stale near cache. */
  TwoClientStack(long seed, Path parent) {
    this.cacheModel = new JCacheModel(seed % 2 != 0);
    try {
      this.data = Files.createTempDirectory(parent, "node");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start();
  }

  static TwoClientStack of(Run run) {
    return (TwoClientStack) run.stack;
  }

  private void start() {
    String settings =
        """
        quoin.listeners.main.endpoint = "127.0.0.1:0"
        quoin.store.durability = buffered
        """;
    Node node =
        Node.start(
            NodeConfig.parse(settings, "a test", Map.of("QUOIN_STORE_DATA", data.toString())),
            NodeParts.discovered(
                time.platform(), List.of(), List.of(), List.of(), StorageListener.NONE));
    running.add(() -> node.stop(Duration.ZERO));
    for (Client client : Client.values()) {
      clients.put(client, connect(node));
      caches.put(client, openCache(client));
      cacheModel.listenTo(client, cache(client));
    }
    for (String name : KEYSPACES) {
      var keyspace = clients.get(Client.NEAR).keyspace(name).typed(Codec.bytes(), Codec.bytes());
      nearCaches.put(name, NearCache.of(keyspace, 10_000, TIMEOUT));
      running.add(near(name)::close);
    }
  }

  private Kv connect(Node node) {
    Kv client =
        KvClient.builder()
            .transport(
                NettyTransport.client(NettyOptions.builder().platform(time.platform()).build()))
            .endpoints(String.valueOf(node.endpoints().get("main")))
            .platform(time.platform())
            .pool(PoolOptions.defaults().ping(TIMEOUT, TIMEOUT))
            .timeout(TIMEOUT)
            .closeTimeout(Duration.ZERO)
            .build();
    running.add(client::close);
    return client;
  }

  private Cache<String, Integer> openCache(Client client) {
    // The keyspace must exist when its near cache first polls, or nothing is cached for a second.
    var keyspace = clients.get(client).keyspace("jcache");
    keyspace.put(Bytes.utf8("-"), Bytes.EMPTY);
    Properties properties = new Properties();
    // The TCK may run with endpoints in the system properties.
    properties.put("quoin.endpoints", "");
    properties.put(QuoinCachingProvider.KV, clients.get(client));
    if (client == Client.NEAR) {
      properties.put("quoin.near-max-staleness", TIMEOUT.toSeconds() + "s");
    }
    QuoinCachingProvider provider = new QuoinCachingProvider();
    running.add(provider::close);
    return provider
        .getCacheManager(null, null, properties)
        .createCache("searched", new MutableConfiguration<>());
  }

  Cache<String, Integer> cache(Client client) {
    return caches.get(client);
  }

  NearCache<Bytes, Bytes> near(String keyspace) {
    return nearCaches.get(keyspace);
  }

  /** Waits until the listeners have received all events. */
  void awaitEvents() {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Awaits.patienceSeconds());
    while (!cacheModel.checkEvents()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError("the listeners miss events: " + cacheModel);
      }
      idle();
    }
  }

  @Override
  public Kv kv() {
    return clients.get(current);
  }

  @Override
  public long nowMillis() {
    return time.peekMillis();
  }

  @Override
  public long clockToleranceMillis() {
    return 0;
  }

  @Override
  public void advance(Duration period) {
    time.advance(period);
  }

  @Override
  public void idle() {
    time.skip(Duration.ofMillis(500));
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
  }

  @Override
  public void reopen() {
    awaitEvents();
    running.close();
    running = new Closers();
    advance(Duration.ofMillis(1));
    start();
  }

  @Override
  public void close() {
    running.close();
    time.close();
    // A long search would otherwise fill the disk.
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
