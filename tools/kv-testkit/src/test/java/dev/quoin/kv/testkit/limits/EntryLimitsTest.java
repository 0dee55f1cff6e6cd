package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.ErrorCode.INVALID_ARGUMENT;
import static dev.quoin.kv.ErrorCode.TOO_LARGE;
import static dev.quoin.kv.testkit.limits.Calls.EXPIRY;
import static dev.quoin.kv.testkit.limits.Calls.KIB;
import static dev.quoin.kv.testkit.limits.Calls.MAX_KEY_BYTES;
import static dev.quoin.kv.testkit.limits.Calls.MAX_VALUE_BYTES;
import static dev.quoin.kv.testkit.limits.Calls.MIB;
import static dev.quoin.kv.testkit.limits.Calls.TIMEOUT;
import static dev.quoin.kv.testkit.limits.Calls.assertRefused;
import static dev.quoin.kv.testkit.limits.Calls.concurrently;
import static dev.quoin.kv.testkit.limits.Calls.key;
import static dev.quoin.kv.testkit.limits.Calls.longestKey;
import static dev.quoin.kv.testkit.limits.Calls.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.testkit.limits.BatchShape.Write;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("campaign")
final class EntryLimitsTest {
  private static final Bytes KEY = longestKey(0);

  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource(Setup.SOURCE + "all")
  @Covers({"Value", "A change's value plus its previous value", "One response to a watch"})
  void largestValuesAreStoredAndWatched(Setup setup) throws Exception {
    Bytes tooLarge = value(MAX_VALUE_BYTES + 1);
    Bytes largest = tooLarge.slice(0, MAX_VALUE_BYTES);
    PutOptions strong = PutOptions.ALWAYS.expires(EXPIRY).acknowledged(Acknowledgement.STRONG);
    ReadOptions latest =
        setup.isOrdered() ? ReadOptions.DEFAULT : ReadOptions.of(Consistency.QUORUM);
    try (Store store = Store.open(setup, directory, 2, OptionalInt.of(MAX_VALUE_BYTES))) {
      Keyspace values = store.create("values");
      assertRefused(TOO_LARGE, () -> values.put(KEY, tooLarge));
      values.batch(Batch.builder().put(KEY, largest, EXPIRY).build());
      store.expect(values, KEY, largest);
      concurrently(
          3,
          caller ->
              store.via(caller).keyspace("values").put(longestKey(1 + caller), largest, strong));
      for (int caller = 0; caller < 3; caller++) {
        Bytes key = longestKey(1 + caller);
        store.expect(values, key, largest);
        Keyspace reader = store.via(caller).keyspace("values");
        assertThat(reader.get(key, latest).orElseThrow().value()).isEqualTo(largest);
        assertThat(reader.getAll(List.of(key), latest)).containsOnlyKeys(key);
      }
      if (!setup.isEmbedded()) {
        assertRefused(
            TOO_LARGE, () -> values.getAll(List.of(longestKey(1), longestKey(2)), latest));
      }
      if (setup.isOrdered()) {
        assertRefused(TOO_LARGE, () -> values.append(KEY, value(1)));
        checkPreviousValues(setup, store, values, largest);
        checkTransaction(store, largest);
      }
      store.assertSurvivesRestartAndRestore();
    }
  }

  private static void checkPreviousValues(
      Setup setup, Store store, Keyspace values, Bytes largest) {
    Bytes key = longestKey(9);
    Bytes previous = largest.slice(0, MAX_VALUE_BYTES - MAX_KEY_BYTES - 1);
    values.put(key, value(1));
    try (Watch watch = values.watch(KeyRange.single(key), WatchOptions.DEFAULT.withPrevious())) {
      values.put(key, previous);
      assertThat(watch.next(TIMEOUT).orElseThrow().previous()).contains(value(1));
      values.put(key, value(2));
      assertThat(watch.next(TIMEOUT).orElseThrow().previous().isPresent())
          .isEqualTo(setup.isEmbedded());
      store.put(values, key, largest);
      assertThat(watch.next(TIMEOUT).orElseThrow().value()).contains(largest);
    }
  }

  /** Writes the largest value together with enough small ones to span the shards. */
  private static void checkTransaction(Store store, Bytes largest) {
    Keyspace spread = store.create("spread", RouteRule.whole());
    TransactionRequest.Builder request = TransactionRequest.builder();
    for (int i = 0; i < 16; i++) {
      Bytes value = i == 0 ? largest : value(i);
      request.then(TransactionRequest.Operation.put(spread.name(), longestKey(i), value));
      store.expect(spread, longestKey(i), value);
    }
    assertThat(store.via(1).transact(request.build()).succeeded()).isTrue();
  }

  @ParameterizedTest
  @MethodSource(Setup.SOURCE + "all")
  @Covers({
    "Key",
    "Value",
    "Counter (`increment`)",
    "Name of a keyspace, pool or node",
    "Routes in one batch",
    "Response to `getAll` from a node",
    "Page of a scan",
    "Duration of a lease",
    "Name of a lock, semaphore or election",
    "Permits of a semaphore",
    "Age of a client's timestamp on a write to an eventual pool"
  })
  void argumentsAndResponsesAtTheirLimitsAreAccepted(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory)) {
      checkKeysAndNames(store);
      checkReads(setup, store);
      if (setup.isCluster()) {
        assertRefused(
            INVALID_ARGUMENT,
            () -> store.admin().createPool(Store.POOL + "p", PoolMode.RAFT, 1, ""));
        Keyspace routes = store.create("routes", RouteRule.prefix(MAX_KEY_BYTES));
        Batch twoRoutes = new BatchShape(Write.PUT, MAX_KEY_BYTES).batch(0, 2);
        assertRefused(ErrorCode.CROSS_SHARD, () -> routes.batch(twoRoutes));
      }
      if (setup.isOrdered()) {
        checkCounters(store);
        checkLeases(store);
      } else {
        checkTimestamps(store);
      }
      store.assertSurvivesRestartAndRestore();
    }
  }

  private static void checkKeysAndNames(Store store) {
    Keyspace keyspace = store.create("_.-Az9" + "k".repeat(58));
    store.put(keyspace, Bytes.utf8("k"), Bytes.EMPTY);
    store.put(keyspace, KEY, value(MIB));
    assertRefused(TOO_LARGE, () -> keyspace.put(KEY, value(MIB + 1)));
    assertRefused(TOO_LARGE, () -> keyspace.put(key(0, MAX_KEY_BYTES + 1), KEY));
    assertRefused(INVALID_ARGUMENT, () -> keyspace.put(Bytes.EMPTY, KEY));
    for (String name : List.of("", "k".repeat(65), ".k", "-k", "k/k")) {
      assertRefused(INVALID_ARGUMENT, () -> store.kv().keyspace(name).put(KEY, KEY));
    }
  }

  private static void checkReads(Setup setup, Store store) throws Exception {
    Keyspace keyspace = store.create("reads");
    int entryBytes = 256 * KIB;
    int valueBytes = entryBytes - MAX_KEY_BYTES - 26;
    List<Bytes> keys = IntStream.range(0, 65).mapToObj(Calls::longestKey).toList();
    concurrently(65, i -> store.put(keyspace, keys.get(i), value(valueBytes + i / 64)));
    store.assertContents("before reading");
    concurrently(
        4, i -> assertThat(store.via(i).keyspace("reads").getAll(keys.subList(0, 64))).hasSize(64));
    assertThat(keyspace.scan(Scan.all().pageBytes(1)).entries()).hasSize(1);
    // A page ends with the entry that reaches its limit.
    assertThat(keyspace.scan(Scan.all()).entries()).hasSize(MIB / entryBytes + 1);
    assertThat(keyspace.scan(Scan.all().pageBytes(Integer.MAX_VALUE)).entries())
        .hasSize(setup.isEmbedded() ? keys.size() : 2 * MIB / entryBytes + 1);
    if (!setup.isEmbedded()) {
      assertRefused(TOO_LARGE, () -> keyspace.getAll(keys.subList(1, 65)));
    }
  }

  private static void checkCounters(Store store) {
    Keyspace counters = store.create("counters");
    for (long limit : new long[] {Long.MIN_VALUE, Long.MAX_VALUE}) {
      Bytes key = longestKey(Long.signum(limit));
      assertThat(counters.increment(key, limit)).isEqualTo(limit);
      assertRefused(TOO_LARGE, () -> counters.increment(key, Long.signum(limit)));
      store.expect(counters, key, Bytes.utf8(Long.toString(limit)));
    }
  }

  private static void checkLeases(Store store) {
    Kv kv = store.kv();
    assertRefused(INVALID_ARGUMENT, () -> kv.lease(Duration.ofMillis(99)));
    assertRefused(INVALID_ARGUMENT, () -> kv.lease(Duration.ofDays(30).plusMillis(1)));
    try (Lease lease = kv.lease(Duration.ofDays(30))) {
      String name = "é".repeat(100);
      lease.put(store.create("leased").name(), KEY, value(MIB));
      lease.lock(name).lock(TIMEOUT).close();
      lease.election(name).campaign("leader", TIMEOUT).close();
      lease.semaphore(name, 1_000).acquire(TIMEOUT).close();
      assertRefused(INVALID_ARGUMENT, () -> lease.semaphore("s", 0));
      assertRefused(INVALID_ARGUMENT, () -> lease.semaphore("s", 1_001));
      for (String invalid : List.of("", name + "e", "{", "}")) {
        assertRefused(INVALID_ARGUMENT, () -> lease.lock(invalid));
        assertRefused(INVALID_ARGUMENT, () -> lease.election(invalid));
        assertRefused(INVALID_ARGUMENT, () -> lease.semaphore(invalid, 1));
      }
    }
    kv.lease(Duration.ofMillis(100)).close();
  }

  private static void checkTimestamps(Store store) {
    Keyspace keyspace = store.create("stamped");
    try (ClientTransport transport = NettyTransport.client();
        Connection connection = transport.connect(store.endpoint(0), TIMEOUT).join()) {
      // The accepted write has ten seconds to arrive.
      putWithAge(connection, keyspace, 290);
      store.expect(keyspace, longestKey(290), KEY);
      assertRefused(ErrorCode.SESSION_EXPIRED, () -> putWithAge(connection, keyspace, 301));
    }
  }

  private static void putWithAge(Connection connection, Keyspace keyspace, int seconds) {
    RequestContext context =
        RequestContext.until(System.nanoTime() + TIMEOUT.toNanos())
            .withStamp(HybridLogicalClock.at(System.currentTimeMillis() - seconds * 1_000L));
    Request put = new Request.Put(keyspace.name(), longestKey(seconds), KEY, PutOptions.ALWAYS);
    CompletableFuture<Response> answer = new CompletableFuture<>();
    connection.call(
        context,
        put,
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            answer.complete(response);
          }

          @Override
          public void failed(KvException failure) {
            answer.complete(Response.Failed.of(failure));
          }
        });
    if (answer.join() instanceof Response.Failed failed) {
      throw new KvException(failed.code(), failed.outcome(), failed.message());
    }
  }
}
