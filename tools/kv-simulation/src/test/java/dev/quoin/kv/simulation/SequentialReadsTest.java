package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sequential get after each kind of call that shows an entry, while one follower is slow. */
@Tag("simulation")
class SequentialReadsTest {
  private static final String NAME = "settings";
  private static final Bytes KEY = utf8("limit");
  private static final Bytes ONE = utf8("1");
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int ROUNDS = 12;

  private final ClusterDriver cluster = ClusterOperations.start(3, 2);
  private final Kv service = cluster.client();
  private final Keyspace settings = service.keyspace(NAME);
  private final Keyspace operator = cluster.client().keyspace(NAME);

  @AfterEach
  void close() {
    cluster.close();
  }

  private void create(boolean isSpread) {
    cluster.createKeyspace(NAME, "", isSpread ? RouteRule.whole() : RouteRule.single());
    operator.put(KEY, ONE);
    cluster.run(Duration.ofSeconds(2));
    assertThat(settings.get(KEY)).isPresent();
  }

  private ShardMap.Shard shard() {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace(NAME), KEY);
  }

  private void slowDownAFollower() {
    String leader = shard().leader();
    String slow =
        cluster.nodes().stream().filter(it -> !it.equals(leader)).findFirst().orElseThrow();
    for (String node : cluster.nodes()) {
      cluster.world().links().set(node, slow, 0, Duration.ofMillis(60).toNanos());
    }
  }

  private static Version sequential(Keyspace keyspace) {
    return keyspace.get(KEY, SEQUENTIAL).orElseThrow().version();
  }

  /** Returns calls that follow another client's write, each with the version that it shows. */
  private Map<String, Supplier<Version>> calls() {
    Set<String> both = Set.of(NAME, Kv.DEFAULT_KEYSPACE);
    ReadOptions eventual = ReadOptions.of(Consistency.EVENTUAL);
    Map<String, Supplier<Version>> calls = new LinkedHashMap<>();
    calls.put("get", () -> settings.get(KEY).orElseThrow().version());
    calls.put("eventual get", () -> settings.get(KEY, eventual).orElseThrow().version());
    calls.put("getAll", () -> settings.getAll(List.of(KEY, ONE, utf8("x"))).get(KEY).version());
    calls.put("scan", () -> first(settings.scan(Scan.all()).entries()));
    calls.put("page", () -> first(settings.page(Scan.all(), 1, null).entries()));
    calls.put("put", () -> settings.put(KEY, ONE));
    calls.put("put with expiry", () -> settings.put(KEY, ONE, Expiry.after(Duration.ofDays(1))));
    calls.put("batch", () -> settings.batch(Batch.builder().put(KEY, ONE).build()));
    calls.put(
        "getAndPut", () -> settings.getAndPut(KEY, ONE, Expiry.NEVER).orElseThrow().version());
    calls.put("concurrent puts", this::lastOfConcurrentPuts);
    calls.put(
        "failed condition",
        () -> {
          Version current = operator.put(KEY, ONE);
          assertThat(settings.putIfAbsent(KEY, ONE)).isEmpty();
          return current;
        });
    calls.put(
        "transaction", () -> service.transact(tx -> tx.get(NAME, KEY).orElseThrow().version()));
    calls.put(
        "request across shards",
        () -> {
          TransactionRequest.Builder request = TransactionRequest.builder();
          for (int i = 0; i < 8; i++) {
            request.then(new TransactionRequest.Get(Kv.DEFAULT_KEYSPACE, utf8("k" + i)));
          }
          request.then(new TransactionRequest.Get(NAME, KEY));
          return service.transact(request.build()).entries().get(8).orElseThrow().version();
        });
    calls.put(
        "snapshot",
        () -> service.read(Set.of(NAME), view -> view.get(NAME, KEY).orElseThrow().version()));
    calls.put(
        "snapshot of two keyspaces",
        () -> service.read(both, view -> first(view.scan(NAME, Scan.all()).entries())));
    return calls;
  }

  private static Version first(List<Entry> entries) {
    return entries.get(0).version();
  }

  /** The client sends these in batches. */
  private Version lastOfConcurrentPuts() {
    for (int i = 0; i < 40; i++) {
      var _ = settings.async().put(utf8("other" + i), ONE);
    }
    CompletableFuture<Version> last = settings.async().put(KEY, ONE);
    cluster.until("the put is done", last::isDone);
    return last.join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void getIsNeverOlderThanWhatAnyCallHasShown(boolean isSpread) {
    create(isSpread);
    slowDownAFollower();

    calls()
        .forEach((name, call) -> {
          for (int i = 0; i < ROUNDS; i++) {
            operator.put(KEY, ONE);
            Version shown = call.get();
            assertThat(sequential(settings)).as("after %s", name).isGreaterThanOrEqualTo(shown);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @SuppressWarnings("ReferenceEquality") // It asks which reader this is.
  void getIsNeverOlderThanAWatchedChangeUnlikeThatOfAnotherClient(boolean isSpread) {
    create(isSpread);
    Keyspace stranger = cluster.client().keyspace(NAME);
    slowDownAFollower();
    int stale = 0;

    try (Watch watch = settings.watch(KeyRange.all())) {
      for (int i = 0; i < 4 * ROUNDS; i++) {
        var _ = operator.async().put(KEY, ONE);
        Version shown = watch.next(TIMEOUT).orElseThrow().version();
        Keyspace reader = i % 2 == 0 ? settings : stranger;
        boolean isStale = sequential(reader).compareTo(shown) < 0;
        assertThat(isStale && reader == settings).as("stale in round %s", i).isFalse();
        stale += isStale ? 1 : 0;
      }
    }
    assertThat(stale).as("stale reads of the client without a watch").isPositive();
  }

  /** Clients of earlier releases and of other languages only pass the node's token on. */
  @Test
  void nodeNamesTheDeliveredChangesOfAWatchInItsTokenButNotItsPosition() {
    create(false);
    Response now = watch(KeyRange.all(), WatchToken.NOW.encode()).response();
    Bytes start = WatchToken.NOW.after((Response.Changes) now).encode();
    Version written = operator.put(KEY, ONE);
    cluster.run(Duration.ofSeconds(1));

    assertThat(tokenOfWatch(KeyRange.single(KEY), start).index(shard().group()))
        .isEqualTo(written.index());
    assertThat(tokenOfWatch(KeyRange.single(ONE), start).index(shard().group())).isZero();
  }

  private ReadToken tokenOfWatch(KeyRange range, Bytes from) {
    return ReadToken.decode(watch(range, from).token());
  }

  private Response.Seen watch(KeyRange range, Bytes from) {
    CompletableFuture<Response> response =
        cluster.call(
            new Request.Watch(NAME, range, from, false, 0),
            context -> context.withRoute(0, Bytes.EMPTY));
    cluster.until("the node responds", response::isDone);
    return (Response.Seen) response.join();
  }

  @Test
  void getNeedsNoMajorityBesideAWatch() {
    create(false);
    try (Watch watch = settings.watch(KeyRange.all())) {
      Version written = operator.put(KEY, ONE);
      assertThat(watch.next(TIMEOUT)).isPresent();
      cluster.run(Duration.ofSeconds(1));

      cluster.nodes().forEach(cluster::cut);
      cluster.run(Duration.ofSeconds(5));

      for (int i = 0; i < ROUNDS; i++) {
        assertThat(sequential(settings)).isEqualTo(written);
      }
    }
  }
}
