package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Running clients of a keyspace that another client drops and creates again. */
@Tag("simulation")
class RefillTest {
  private static final String PRICES = "prices";
  private static final Bytes KEY = utf8("offer");
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);

  private final ClusterDriver cluster = ClusterOperations.start(3, 6);

  /** The requests that the clients of {@link #recordedClient} have sent. */
  private final List<Request> sent = new ArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  private Kv recordedClient() {
    ClientTransport transport =
        recording(ClientTransport.class, cluster.world().network().client());
    return cluster.builder(transport).build();
  }

  private <T> T recording(Class<T> type, Object target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("call")) {
            sent.add((Request) arguments[1]);
          }
          Object result = method.invoke(target, arguments);
          return method.getName().equals("connect")
              ? ((CompletableFuture<?>) result).thenApply(it -> recording(Connection.class, it))
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private void recreate(String pool, RouteRule rule) {
    cluster.setUp(new Request.DropKeyspace(PRICES));
    cluster.setUp(new Request.CreateKeyspace(PRICES, pool, rule));
  }

  private static void assertReadsOwnWrites(Keyspace keyspace, int count) {
    for (int i = 0; i < count; i++) {
      Bytes key = utf8("own-" + i);
      Bytes value = keyspace.get(key).map(Entry::value).orElse(Bytes.EMPTY).concat(utf8("+"));
      keyspace.put(key, value);
      assertThat(keyspace.get(key, SEQUENTIAL).map(Entry::value)).contains(value);
    }
  }

  /** Successive keyspaces land in different shards, some of which share their leader. */
  @Test
  void sequentialReadsOfAllKeyspacesIncludeOwnWritesAfterEachRefill() {
    cluster.createKeyspace(PRICES, "", RouteRule.single());
    Kv service = cluster.client();
    Keyspace job = cluster.client().keyspace(PRICES);
    Keyspace settings = service.keyspace(Kv.DEFAULT_KEYSPACE);
    List<Entry> stored = ClusterOperations.fill(settings, 24);
    for (int refill = 1; refill <= 12; refill++) {
      cluster.setUp(new Request.DropKeyspace(PRICES));
      // The new shard's log gets ahead of the others.
      ClusterOperations.fill(job, 10 * refill);

      assertReadsOwnWrites(service.keyspace(PRICES), 10);
      stored.forEach(entry -> assertThat(settings.get(entry.key(), SEQUENTIAL)).contains(entry));
    }
  }

  @Test
  void everyKindOfRoutedCallIsRedirectedUntilTheMapHasTheNewKeyspace() {
    cluster.createKeyspace(PRICES, "", RouteRule.single());
    long before = cluster.catalog().epoch();
    recreate("", RouteRule.single());
    long after = cluster.catalog().epoch();
    Request get = new Request.Get(PRICES, KEY, SEQUENTIAL);
    Request other = new Request.Get(Kv.DEFAULT_KEYSPACE, KEY, SEQUENTIAL);

    for (Request request :
        List.of(
            get,
            new Request.Scan(PRICES, Scan.all(), 1),
            new Request.Put(PRICES, KEY, KEY, PutOptions.ALWAYS))) {
      assertThat(call(request, before)).isInstanceOf(Response.Moved.class);
    }
    assertThat(call(get, after)).isEqualTo(Response.Found.NOTHING);
    assertThat(call(other, before)).isEqualTo(Response.Found.NOTHING);
  }

  private Response call(Request request, long epoch) {
    return cluster.await(cluster.call(request, context -> context.withRoute(epoch, null)));
  }

  @ParameterizedTest
  @CsvSource({"default,default", "default,raft", "default,eventual", "eventual,default"})
  void burstOfWritesReachesAKeyspaceThatReturnsWithAnotherRouteOrPool(String from, String to) {
    cluster.setUp(new Request.CreatePool("raft", PoolMode.RAFT, 2, ""));
    cluster.setUp(new Request.CreatePool("eventual", PoolMode.EVENTUAL, 2, ""));
    cluster.createKeyspace(PRICES, from, RouteRule.single());
    cluster.run(Duration.ofSeconds(3));
    Keyspace prices = cluster.client().keyspace(PRICES);
    prices.put(KEY, utf8("old"));
    recreate(to, RouteRule.whole());

    IntStream.range(0, 100)
        .mapToObj(i -> prices.async().put(utf8("key-" + i), utf8("new")))
        .toList()
        .forEach(cluster::await);

    if (to.equals("eventual")) {
      cluster.run(Duration.ofSeconds(3));
      assertThat(cluster.contents(PRICES)).hasSize(100);
    } else {
      assertThat(cluster.contents(PRICES)).hasSize(100);
      assertReadsOwnWrites(prices, 10);
    }
  }

  @Test
  void sequentialReadFindsOutThatItsKeyspaceHasLeftAnEventualPool() {
    cluster.setUp(new Request.CreatePool("eventual", PoolMode.EVENTUAL, 1, ""));
    cluster.createKeyspace(PRICES, "eventual", RouteRule.single());
    cluster.run(Duration.ofSeconds(3));
    Keyspace prices = recordedClient().keyspace(PRICES);
    prices.put(KEY, utf8("old"));
    recreate("", RouteRule.single());
    sent.clear();

    assertThat(prices.get(KEY, SEQUENTIAL)).isEmpty();

    assertThat(sent).anyMatch(Request.GetShardMap.class::isInstance);
  }

  @Test
  void newKeyspacesCostTheClientsOfAnotherNoRequest() {
    createBeside(20, 2);
  }

  @Test
  @Tag("campaign")
  void thousandNewKeyspacesCostSixteenClientsOfAnotherNoRequest() {
    createBeside(1_000, 16);
  }

  private void createBeside(int keyspaces, int clients) {
    cluster.createKeyspace(PRICES, "", RouteRule.whole());
    // Leaders that are still being balanced would cause redirects too.
    cluster.run(Duration.ofSeconds(30));
    List<Keyspace> all =
        IntStream.range(0, clients).mapToObj(i -> recordedClient().keyspace(PRICES)).toList();
    all.forEach(prices -> assertReadsOwnWrites(prices, 12));
    sent.clear();

    for (int i = 0; i < keyspaces; i++) {
      cluster.setUp(new Request.CreateKeyspace("tenant-" + i, "", RouteRule.single()));
      all.forEach(prices -> assertReadsOwnWrites(prices, 1));
    }

    assertThat(sent).noneMatch(Request.GetShardMap.class::isInstance);
    assertThat(sent)
        .filteredOn(request -> PRICES.equals(request.keyspace()))
        .as("no call is redirected")
        .hasSize(3 * keyspaces * clients);
  }
}
