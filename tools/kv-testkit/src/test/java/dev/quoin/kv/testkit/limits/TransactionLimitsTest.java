package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.ErrorCode.TOO_LARGE;
import static dev.quoin.kv.testkit.limits.Calls.KIB;
import static dev.quoin.kv.testkit.limits.Calls.MAX_KEY_BYTES;
import static dev.quoin.kv.testkit.limits.Calls.MIB;
import static dev.quoin.kv.testkit.limits.Calls.TIMEOUT;
import static dev.quoin.kv.testkit.limits.Calls.assertRefused;
import static dev.quoin.kv.testkit.limits.Calls.concurrently;
import static dev.quoin.kv.testkit.limits.Calls.key;
import static dev.quoin.kv.testkit.limits.Calls.longestKey;
import static dev.quoin.kv.testkit.limits.Calls.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.internal.ForwardingStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("campaign")
final class TransactionLimitsTest {
  private static final int SHARD_BYTES = 256 * KIB;

  @TempDir Path directory;

  static Stream<Setup> raft() {
    return Setup.all().filter(setup -> setup.kind() == Setup.Kind.RAFT);
  }

  @ParameterizedTest
  @MethodSource(Setup.SOURCE + "ordered")
  @Covers("Values that a `TransactionRequest` returns from one shard")
  void manyCallersReadTheMostFromOneShard(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory)) {
      Keyspace keyspace = store.create("reads");
      Bytes value = value(SHARD_BYTES);
      store.put(keyspace, longestKey(0), value);
      store.put(keyspace, longestKey(1), value(1));
      assertRefused(
          TOO_LARGE,
          () -> readAndWrite(store, List.of(longestKey(0), longestKey(1)), longestKey(2)));
      concurrently(
          32,
          caller ->
              assertThat(readAndWrite(store, List.of(longestKey(0)), longestKey(3 + caller)))
                  .containsExactly(value));
      if (store.kv() instanceof KvClient client) {
        readInABurst(client, value);
      }
      store.assertSurvivesRestartAndRestore();
    }
  }

  @ParameterizedTest
  @MethodSource("raft")
  @Covers("Values that a `TransactionRequest` returns from one shard")
  void transactionsReadTheMostFromEveryShard(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory, 8, OptionalInt.empty())) {
      List<Bytes> keys = fillShards(store, 8);
      concurrently(
          4,
          caller ->
              assertThat(readAndWrite(store, keys, key(caller, 3)))
                  .hasSize(8)
                  .containsOnly(value(SHARD_BYTES)));
      store.assertSurvivesRestartAndRestore();
    }
  }

  @Test
  @Covers("All results of a `TransactionRequest` in a cluster")
  void transactionReturnsTheLargestResults() throws Exception {
    int shards = 15 * MIB / SHARD_BYTES;
    try (Store store =
        Store.open(raft().findFirst().orElseThrow(), directory, shards, OptionalInt.empty())) {
      List<Bytes> keys = fillShards(store, shards);
      assertRefused(TOO_LARGE, () -> readAndWrite(store, keys, key(0, 3)));
      assertThat(readAndWrite(store, keys.subList(1, shards), key(1, 3)))
          .hasSize(shards - 1)
          .containsOnly(value(SHARD_BYTES));
      store.assertSurvivesRestartAndRestore();
    }
  }

  @ParameterizedTest
  @MethodSource(Setup.SOURCE + "ordered")
  @Covers("All results of a `TransactionRequest` in a cluster")
  void transactionReturnsTheMostEntriesWithTheLongestKeys(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory)) {
      Bytes key = longestKey(0);
      store.put(store.create("reads"), key, value(1));
      int most = (15 * MIB - SHARD_BYTES) / (MAX_KEY_BYTES + 30) - 1;
      if (setup.isCluster()) {
        assertRefused(
            TOO_LARGE, () -> readAndWrite(store, Collections.nCopies(most + 2, key), key(9, 3)));
      }
      concurrently(
          3,
          caller ->
              assertThat(readAndWrite(store, Collections.nCopies(most, key), key(caller, 3)))
                  .hasSize(most));
      store.assertSurvivesRestartAndRestore();
    }
  }

  /** Sends calls faster than threads can, so that a shard applies many of them together. */
  private static void readInABurst(KvClient client, Bytes value) {
    Request get = new Request.Get("reads", longestKey(0), ReadOptions.DEFAULT);
    Request.Transact request = new Request.Transact(List.of(), List.of(get), List.of());
    List<CompletableFuture<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      calls.add(
          ForwardingStore.behind(client)
              .submit(request, TIMEOUT.toNanos(), Decoders.TRANSACTED)
              .handle((response, failure) -> {
                if (failure != null) {
                  assertThat(Futures.unwrap(failure))
                      .hasFieldOrPropertyWithValue("code", ErrorCode.OVERLOADED);
                  return false;
                }
                assertThat(((Response.Found) response.responses().get(0)).entry().value())
                    .isEqualTo(value);
                return true;
              }));
    }
    assertThat(calls.stream().map(CompletableFuture::join)).contains(true);
  }

  /** Writes to each shard the largest value that a transaction can read, and returns the keys. */
  private static List<Bytes> fillShards(Store store, int shards) {
    Keyspace keyspace = store.create("reads", RouteRule.whole());
    ShardMap map = store.admin().map();
    Map<Long, Bytes> keys = new TreeMap<>();
    for (int i = 0; keys.size() < shards; i++) {
      keys.putIfAbsent(
          map.shard(map.keyspace(keyspace.name()), longestKey(i)).group(), longestKey(i));
    }
    keys.values().forEach(key -> store.put(keyspace, key, value(SHARD_BYTES)));
    return List.copyOf(keys.values());
  }

  /** Returns the values of the keys. The write makes the store keep the results for a retry. */
  private static List<Bytes> readAndWrite(Store store, List<Bytes> keys, Bytes written) {
    TransactionRequest.Builder request = TransactionRequest.builder();
    keys.forEach(key -> request.then(TransactionRequest.Operation.get("reads", key)));
    request.then(TransactionRequest.Operation.put("reads", written, Bytes.EMPTY));
    TransactionResult result = store.kv().transact(request.build());
    store.expect(store.kv().keyspace("reads"), written, Bytes.EMPTY);
    return result.entries().stream()
        .limit(keys.size())
        .map(entry -> entry.orElseThrow().value())
        .toList();
  }
}
