package dev.quoin.kv.nearcache;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Codec;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Near caches on clients of a real node. */
@Tag("integration")
class NearCacheTest {
  private static final Duration BOUND = Duration.ofMillis(600);
  private static final Duration LONG_BOUND = Duration.ofHours(1);

  @TempDir Path directory;

  private final Closers closers = new Closers();

  @AfterEach
  void close() {
    closers.close();
  }

  private Node start(String transport, String more) {
    String settings =
        """
        quoin.store.data = "%s"
        quoin.listeners.main { endpoint = "127.0.0.1:0", transport = %s }
        """
            .formatted(directory, transport);
    Node node =
        Node.builder().settings(NodeSettings.parse(settings + more, "a test", Map.of())).start();
    closers.add(node::close);
    return node;
  }

  private KvClientBuilder builder(Node node) {
    boolean isGrpc = node.config().listeners().get(0).transport().equals(GrpcTransport.NAME);
    return KvClient.builder()
        .transport(isGrpc ? GrpcTransport.client() : NettyTransport.client())
        .endpoints(String.valueOf(node.endpoints().get("main")));
  }

  private KvClient open(KvClientBuilder builder) {
    KvClient client = builder.build();
    closers.add(client::close);
    return client;
  }

  private static TypedKeyspace<String, Long> prices(Kv kv) {
    return kv.keyspace("prices").typed(Codec.utf8(), Codec.int64());
  }

  private NearCache<String, Long> near(Kv kv, Duration bound) {
    NearCache<String, Long> near = NearCache.of(prices(kv), 100, bound);
    closers.add(near::close);
    return near;
  }

  private static Optional<Long> value(NearCache<String, Long> near, String key) {
    return near.get(key).map(TypedEntry::value);
  }

  private static void awaitHit(NearCache<String, Long> near, String key) throws Exception {
    long before = near.hits();
    Awaits.until(() -> near.getAsync(key).thenApply(entry -> near.hits() > before).join());
  }

  /** Reads until a time has passed, so that the next read begins after it. */
  private static void readFor(NearCache<String, Long> near, String key, Duration time)
      throws Exception {
    long end = System.nanoTime() + time.toNanos();
    Awaits.until(
        () -> near.getAsync(key).handle((entry, failure) -> System.nanoTime() - end > 0).join());
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void writeOfAnotherClientIsSeenWithinTheBound(String transport) throws Exception {
    Node node = start(transport, "");
    TypedKeyspace<String, Long> other = prices(open(builder(node)));
    other.put("apple", 1L);
    NearCache<String, Long> near = near(open(builder(node)), BOUND);
    awaitHit(near, "apple");
    awaitHit(near, "pear");

    other.put("apple", 2L);
    other.put("pear", 3L);
    readFor(near, "plum", BOUND);

    assertThat(value(near, "apple")).contains(2L);
    assertThat(value(near, "pear")).contains(3L);
  }

  @Test
  void everyKindOfOwnWriteIsSeenAtOnce() throws Exception {
    KvClient kv = open(builder(start("netty", "")));
    TypedKeyspace<String, Long> prices = prices(kv);
    prices.put("apple", 0L);
    NearCache<String, Long> near = near(kv, LONG_BOUND);
    List<Runnable> writes =
        List.of(
            () -> prices.put("apple", 1L),
            () -> prices.async().increment("apple", 1).join(),
            () -> prices.delete("apple"),
            () -> prices.batch(batch -> batch.put("pear", 1L).put("apple", 5L)),
            () -> prices.deleteRange(KeyRange.all()),
            () ->
                kv.transact(
                    TransactionRequest.builder()
                        .then(TransactionRequest.Operation.increment("prices", utf8("apple"), 7))
                        .build()),
            () -> kv.transact(transaction -> prices.in(transaction).tryDecrement("apple", 2)),
            () -> kv.admin().dropKeyspace("prices"));

    for (Runnable write : writes) {
      awaitHit(near, "apple");
      Optional<Long> before = value(near, "apple");
      write.run();
      assertThat(value(near, "apple"))
          .isNotEqualTo(before)
          .isEqualTo(prices.get("apple").map(TypedEntry::value));
    }
  }

  @Test
  void callThatOnlyReadsInvalidatesTheKeysThatItContradictsAndNoOthers() throws Exception {
    Node node = start("netty", "");
    KvClient kv = open(builder(node));
    TypedKeyspace<String, Long> prices = prices(kv);
    TypedKeyspace<String, Long> other = prices(open(builder(node)));
    other.put("pear", 1L);
    NearCache<String, Long> near = near(kv, LONG_BOUND);
    NearCache<String, Long> second = near(kv, LONG_BOUND);
    List<Runnable> reads =
        List.of(
            () -> prices.asMap().remove("apple"),
            () -> prices.asMap().replace("apple", 1L, 2L),
            () -> prices.getAll(List.of("apple", "pear")),
            () -> prices.stream().forEach(entry -> {}),
            () -> prices.count(prices.prefix("app")),
            () -> prices.expiry("apple"),
            () -> kv.transact(transaction -> prices.in(transaction).tryDecrement("apple", 1)),
            () ->
                kv.transact(transaction ->
                    prices.in(transaction).get("pear").isPresent()
                        && prices.in(transaction).get("apple").isPresent()),
            () -> kv.read(Set.of("prices"), view -> prices.in(view).get("apple")),
            () -> second.get("apple"));
    awaitHit(second, "pear");

    for (Runnable read : reads) {
      prices.put("apple", 1L);
      awaitHit(near, "apple");
      awaitHit(near, "pear");
      other.delete("apple");
      read.run();

      assertThat(value(near, "apple")).isEmpty();
      long hits = near.hits();
      assertThat(value(near, "pear")).contains(1L);
      assertThat(near.hits()).isEqualTo(hits + 1);
    }
  }

  @Test
  void readAfterAWatchEventIsNotOlderThanTheEvent() throws Exception {
    Node node = start("netty", "");
    KvClient kv = open(builder(node));
    TypedKeyspace<String, Long> other = prices(open(builder(node)));
    other.put("apple", 0L);
    NearCache<String, Long> near = near(kv, LONG_BOUND);

    try (var watch = prices(kv).watch(KeyRange.all())) {
      for (long price = 1; price <= 3; price++) {
        awaitHit(near, "apple");
        other.put("apple", price);
        assertThat(watch.next(Duration.ofSeconds(30))).isPresent();
        assertThat(value(near, "apple")).contains(price);
      }
    }
  }

  @Test
  void entryIsNotServedAfterItsExpiryOrItsLease() throws Exception {
    Node node = start("netty", "");
    KvClient other = open(builder(node));
    prices(other).put("pear", 1L);
    NearCache<String, Long> near = near(open(builder(node)), LONG_BOUND);
    awaitHit(near, "pear");

    try (Lease lease = other.lease(Duration.ofMinutes(1))) {
      lease.put("prices", utf8("leased"), utf8("1"));
      assertThat(value(near, "leased")).contains(1L);
    }
    assertThat(value(near, "leased")).isEmpty();
    prices(other).put("apple", 1L, PutOptions.ALWAYS.expiresAfter(BOUND));
    readFor(near, "apple", BOUND);
    assertThat(value(near, "apple")).isEmpty();
  }

  @Test
  void hitsEndWithinTheBoundWhenTheNodeStops() throws Exception {
    Node node = start("netty", "");
    KvClient kv = open(builder(node).timeout(Duration.ofMillis(300)));
    prices(kv).withTimeout(Duration.ofSeconds(30)).put("apple", 1L);
    NearCache<String, Long> near = near(kv, BOUND);
    awaitHit(near, "apple");

    node.stop(Duration.ZERO);
    readFor(near, "apple", BOUND);

    assertThatThrownBy(() -> near.get("apple")).isInstanceOf(KvException.class);
  }

  @Test
  void prefixGrantIsCachedUntilItIsRevoked() throws Exception {
    Node node =
        start(
            "netty",
            "quoin.security { enabled = true, administrator.password = \"a long password\" }");
    KvClient admin = open(builder(node).credentials("admin", "a long password"));
    Accounts accounts = new Accounts(admin);
    accounts.putRole("eu", List.of(Grant.parse("read:prices/eu-")));
    accounts.putUser("ann", "another password", List.of("eu"));
    prices(admin).put("eu-apple", 1L);
    KvClient ann = open(builder(node).credentials("ann", "another password"));
    Awaits.until(() ->
        prices(ann).async().get("eu-apple").handle((entry, failure) -> failure == null).join());
    NearCache<String, Long> near = near(ann, BOUND);
    awaitHit(near, "eu-apple");

    accounts.putRole("eu", List.of(Grant.parse("read:other")));
    readFor(near, "eu-apple", BOUND.plusSeconds(1));

    assertThatThrownBy(() -> near.get("eu-apple")).isInstanceOf(KvException.class);
  }

  @Test
  void sizeIsBoundedAndMetered() throws Exception {
    KvClient kv = open(builder(start("netty", "")));
    prices(kv).put("apple", 1L);
    NearCache<String, Long> near = near(kv, LONG_BOUND);
    MeterRegistry registry = new SimpleMeterRegistry();
    new NearCacheMetrics(near, "prices", List.of()).bindTo(registry);
    awaitHit(near, "apple");

    IntStream.range(0, 300).forEach(i -> near.get("key" + i));

    assertThat(registry.get("cache.size").gauge().value()).isEqualTo(100);
    assertThat(registry.get("cache.evictions").functionCounter().count()).isEqualTo(201);
    assertThat(registry.get("cache.gets").tag("result", "hit").functionCounter().count())
        .isEqualTo(1);
  }

  @Test
  void cacheKeepsServingWhileContinuationsQueue() throws Exception {
    TypedKeyspace<String, Long> prices = prices(open(builder(start(NettyTransport.NAME, ""))));
    prices.put("apple", 1L);
    AtomicBoolean isBusy = new AtomicBoolean(true);
    Thread caller = Thread.currentThread();
    Runnable step =
        () ->
            LockSupport.parkNanos(
                isBusy.get() && !caller.equals(Thread.currentThread()) ? 2_000_000 : 0);
    var calls =
        IntStream.range(0, 20_000)
            .mapToObj(i -> prices.async().get("apple").thenRun(step))
            .toList();
    try (NearCache<String, Long> near = NearCache.of(prices, 10, BOUND)) {
      Awaits.until(() -> near.get("apple").isPresent() && near.hits() > 0);
      assertThat(calls.stream().filter(call -> !call.isDone()).count()).isGreaterThan(5_000);
    } finally {
      isBusy.set(false);
    }
  }
}
