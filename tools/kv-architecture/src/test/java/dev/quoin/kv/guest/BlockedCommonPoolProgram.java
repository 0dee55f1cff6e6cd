package dev.quoin.kv.guest;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.Watch;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.jcache.QuoinCachingProvider;
import dev.quoin.kv.nearcache.NearCache;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CompletionListenerFuture;

/**
 * The child process of {@link BlockedCommonPoolTest}. It occupies every thread of the common pool,
 * and then uses an embedded store, and three nodes through both transports.
 */
final class BlockedCommonPoolProgram {
  static final String END = "everything has proceeded";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int NODES = 3;

  private final Path directory;
  private final Issuer issuer;
  private final String url;

  private BlockedCommonPoolProgram(Path directory) throws Exception {
    this.directory = directory;
    this.issuer = new Issuer();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/keys", issuer);
    server.createContext("/" + Bucket.NAME, new Bucket());
    server.start();
    this.url = "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Takes an empty directory. */
  public static void main(String[] arguments) throws Exception {
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, failure) -> {
          System.getLogger("program").log(System.Logger.Level.ERROR, "a step has failed", failure);
          Runtime.getRuntime().halt(1);
        });
    occupyCommonPool();
    BlockedCommonPoolProgram program = new BlockedCommonPoolProgram(Path.of(arguments[0]));
    program.useEmbeddedStore();
    program.useCluster();

    // This also finds work that no caller waits for, such as the maintenance of a cache.
    ForkJoinPool pool = ForkJoinPool.commonPool();
    assertThat(pool.getQueuedSubmissionCount() + pool.getDelayedTaskCount())
        .as("tasks that wait for the common pool")
        .isZero();
    System.out.println(END);
    System.exit(0);
  }

  private static void occupyCommonPool() throws InterruptedException {
    // On one CPU, the first use of CompletableFuture may raise the pool's parallelism.
    var _ = new CompletableFuture<Void>().defaultExecutor();
    int threads = ForkJoinPool.getCommonPoolParallelism();
    CountDownLatch occupied = new CountDownLatch(threads);
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool()
          .execute(() -> {
            occupied.countDown();
            // Unlike waiting for a future, parking does not make the pool add a thread.
            while (true) {
              LockSupport.park();
            }
          });
    }
    occupied.await();
  }

  private void useEmbeddedStore() throws Exception {
    try (EmbeddedKv kv = EmbeddedKv.open(directory.resolve("embedded"))) {
      use(kv, "embedded");
      for (String location : List.of(directory.resolve("backups").toString(), s3("embedded"))) {
        Platform platform = Platform.system();
        try (Backups backups = Backups.open(Backups.target(location, aws(), platform), platform)) {
          Backup.of(kv).to(backups);
          assertThat(backups.verify().problems()).isEmpty();
        }
      }
    }
  }

  private void useCluster() throws Exception {
    int port = FreePorts.next(NODES);
    List<CompletableFuture<Node>> starting = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      NodeSettings settings = NodeSettings.parse(settings(i, port), "test", aws());
      // A founder starts only once it has reached the others.
      starting.add(
          CompletableFuture.supplyAsync(
              () -> Node.builder().settings(settings).start(), task -> new Thread(task).start()));
    }
    List<Node> nodes = starting.stream().map(CompletableFuture::join).toList();
    Awaits.until(
        "a scheduled backup to S3",
        () -> nodes.stream().anyMatch(node -> node.facts().containsKey("backup_latest")));
    try (Kv kv = client(nodes.getFirst(), "main", NettyTransport.client()).build()) {
      use(kv, "netty");
    }
    try (Kv kv = client(nodes.getFirst(), "rpc", GrpcTransport.client()).build()) {
      use(kv, "grpc");
    }
    nodes.forEach(Node::close);
  }

  private String settings(int index, int port) {
    return """
    quoin {
      node.name = n%s
      store.data = "%s"
      cluster.founders { n0 = "127.0.0.1:%s", n1 = "127.0.0.1:%s", n2 = "127.0.0.1:%s" }
      cluster { shards = 3, peer.trusted-network = true }
      listeners.main.endpoint = "127.0.0.1:0"
      listeners.rpc { transport = grpc, endpoint = "127.0.0.1:0" }
      security { enabled = true, administrator.password = first-secret }
      security.tokens.jwks.url = "%s/keys"
      backup.to = "%s"
      # The cron library evaluates alternatives in a parallel stream.
      backup.schedule = "0 3 * * * || 0 15 * * *"
    }
    """
        .formatted(
            index, directory.resolve("n" + index), port, port + 1, port + 2, url, s3("cluster"));
  }

  private KvClientBuilder client(Node node, String listener, ClientTransport transport)
      throws Exception {
    Credentials token = Credentials.ofToken(issuer.token());
    return KvClient.builder()
        .transport(transport)
        .endpoints(String.valueOf(node.endpoints().get(listener)))
        .timeout(TIMEOUT)
        .credentials(() -> token);
  }

  private static String s3(String prefix) {
    return "s3://" + Bucket.NAME + "/" + prefix;
  }

  private Map<String, String> aws() {
    return Map.of(
        "AWS_ENDPOINT_URL", url, "AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "key");
  }

  private static void use(Kv kv, String name) throws Exception {
    watch(kv, name);
    lease(kv, name);
    queue(kv, name);
    nearCache(kv, name);
    jcache(kv, name);
  }

  private static void watch(Kv kv, String name) {
    Keyspace keyspace = kv.keyspace(name + "-watched");
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      assertThat(keyspace.async().put(utf8("key"), utf8("value"))).succeedsWithin(TIMEOUT);
      assertThat(watch.next(TIMEOUT)).isPresent();
    }
    assertThat(kv.transactAsync(tx -> tx.get(keyspace.name(), utf8("key"))))
        .succeedsWithin(TIMEOUT);
  }

  private static void lease(Kv kv, String name) throws Exception {
    try (Lease first = kv.lease(TIMEOUT);
        Lease second = kv.lease(TIMEOUT)) {
      CompletableFuture<Hold> waiting;
      try (Hold _ = first.lock(name).lock(TIMEOUT)) {
        waiting =
            CompletableFuture.supplyAsync(
                () -> second.lock(name).lock(TIMEOUT), task -> new Thread(task).start());
      }
      assertThat(waiting).succeedsWithin(TIMEOUT);
    }
  }

  private static void queue(Kv kv, String name) {
    WorkQueue<String> queue = RecordStore.of(kv, name).queue("jobs", Codec.utf8());
    CompletableFuture<String> done = new CompletableFuture<>();
    try (Workers _ = queue.start(2, job -> done.complete(job.payload()))) {
      queue.add("delayed", Duration.ofMillis(100));
      assertThat(done).succeedsWithin(TIMEOUT);
    }
  }

  private static void nearCache(Kv kv, String name) {
    TypedKeyspace<Long, Long> prices =
        kv.keyspace(name + "-prices").typed(Codec.int64(), Codec.int64());
    try (NearCache<Long, Long> near = NearCache.of(prices, 4, Duration.ofSeconds(1))) {
      // More keys than the cache holds, so that it evicts.
      for (long key = 0; key < 20; key++) {
        prices.put(key, key);
        assertThat(near.getAsync(key)).succeedsWithin(TIMEOUT);
      }
    }
  }

  private static void jcache(Kv kv, String name) {
    Properties properties = new Properties();
    properties.put(QuoinCachingProvider.KV, kv);
    try (CacheManager caches = new QuoinCachingProvider().getCacheManager(null, null, properties)) {
      Cache<String, String> cache = caches.createCache(name, new MutableConfiguration<>());
      cache.put("key", "value");
      CompletionListenerFuture loaded = new CompletionListenerFuture();
      cache.loadAll(Set.of("key"), false, loaded);
      assertThat(loaded).succeedsWithin(TIMEOUT);
      assertThat(cache.get("key")).isEqualTo("value");
    }
  }
}
