package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.cluster.requests.ClusterFixture.get;
import static dev.quoin.kv.cluster.requests.ClusterFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Entry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OrderedPartsTest {
  private static final String KEYSPACE = "default";
  private static final int PARTS = 100;

  private ClusterFixture node;

  @BeforeEach
  void start(@TempDir Path directory) {
    node = new ClusterFixture(directory, Feature.LATEST_LEVEL);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static List<Request> puts(String keyspace) {
    return new ArrayList<>(
        IntStream.range(0, PARTS).mapToObj(i -> put(keyspace, "k" + i, "new")).toList());
  }

  private static Request putIfAbsent(String key) {
    return new Request.Put(KEYSPACE, utf8(key), utf8("new"), PutOptions.ifAbsent());
  }

  private List<String> run(List<Request> parts) {
    return ((Response.Many) node.callSerially(new Request.Many(parts)))
        .responses().stream().map(OrderedPartsTest::describe).toList();
  }

  private static String describe(Response response) {
    if (response instanceof Response.Found found) {
      Entry entry = found.entry();
      return entry == null ? "absent" : entry.value().toUtf8();
    }
    return response.getClass().getSimpleName();
  }

  private int logEntries() {
    return node.cluster.shards.values().stream().mapToInt(shard -> shard.submissions.size()).sum();
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYSPACE, "single"})
  void manyWritesShareOneTransaction(String keyspace) {
    assertThat(run(puts(keyspace))).isEqualTo(Collections.nCopies(PARTS, "Written"));

    assertThat(logEntries()).isLessThanOrEqualTo(2 * FakeCluster.SHARDS);
    assertThat(describe(node.call(get(keyspace, "k99")))).isEqualTo("new");
  }

  @Test
  void badPartFailsAlone() {
    List<Request> parts = puts(KEYSPACE);
    parts.set(40, put(KEYSPACE, "k".repeat(481), "new"));
    List<String> expected = new ArrayList<>(Collections.nCopies(PARTS, "Written"));
    expected.set(40, "Failed");

    assertThat(run(parts)).isEqualTo(expected);
  }

  @Test
  void readsAndConditionsInATransactionHaveTheirOwnResponses() {
    node.call(put(KEYSPACE, "read", "old"));
    node.call(put(KEYSPACE, "taken", "old"));
    List<Request> parts = puts(KEYSPACE);
    parts.addAll(
        50,
        List.of(
            putIfAbsent("taken"),
            get(KEYSPACE, "read"),
            putIfAbsent("free"),
            get(KEYSPACE, "none")));

    assertThat(run(parts).subList(49, 55))
        .containsExactly("Written", "ConditionFailed", "old", "Written", "absent", "Written");
    assertThat(run(List.of(get(KEYSPACE, "taken"), get(KEYSPACE, "free"))))
        .containsExactly("old", "new");
  }

  @Test
  void conditionalPutLosesToAWriteBetweenItsReadAndTheCommit() {
    AtomicBoolean hasWritten = new AtomicBoolean();
    for (FakeShard shard : node.cluster.shards.values()) {
      shard.beforeSubmit =
          () -> {
            if (!hasWritten.getAndSet(true)) {
              node.call(put(KEYSPACE, "contended", "other"));
            }
          };
    }
    List<Request> parts = puts(KEYSPACE);
    parts.add(putIfAbsent("contended"));

    assertThat(run(parts)).containsOnlyOnce("ConditionFailed").last().isEqualTo("ConditionFailed");
    assertThat(describe(node.call(get(KEYSPACE, "contended")))).isEqualTo("other");
  }

  @Test
  void readsWriteNothing() {
    assertThat(
            run(IntStream.range(0, PARTS).<Request>mapToObj(i -> get(KEYSPACE, "k" + i)).toList()))
        .isEqualTo(Collections.nCopies(PARTS, "absent"));
    assertThat(logEntries()).isZero();
  }
}
