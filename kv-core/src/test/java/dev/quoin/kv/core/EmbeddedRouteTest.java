package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded keyspace with a route rule rejects the same batches as a cluster does. */
class EmbeddedRouteTest {
  private static final Bytes A1 = utf8("{a}1");
  private static final Bytes A2 = utf8("{a}2");
  private static final Bytes B1 = utf8("{b}1");

  @TempDir Path directory;

  private EmbeddedKv open(EmbeddedOptions options) {
    return EmbeddedKv.open(Stores.engine(directory.resolve("e")), options);
  }

  private static Batch batch(Bytes first, Bytes second) {
    return Batch.builder().put(first, utf8("v")).delete(second).put(second, utf8("w")).build();
  }

  private static void assertRejectsCrossRouteBatch(Keyspace keyspace) {
    long before = keyspace.count(KeyRange.all());
    KvException failure = failureOf(() -> keyspace.batch(batch(A1, B1)));
    assertThat(failure.code()).isEqualTo(ErrorCode.CROSS_SHARD);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(failure)
        .hasMessage(
            "keyspace carts, route tag: keys {a}1 and {b}1 have different routes and cannot be in"
                + " one batch; use a transaction");
    assertThat(keyspace.count(KeyRange.all())).isEqualTo(before);
  }

  @Test
  void keyspaceKeepsItsKeyRoutingRuleAfterReopeningWithOtherOptions() {
    try (EmbeddedKv kv = open(EmbeddedOptions.defaults())) {
      kv.keyspace("users").batch(batch(A1, B1));
    }
    try (EmbeddedKv kv = open(EmbeddedOptions.defaults().route(RouteRule.tag()))) {
      kv.keyspace("users").batch(batch(A2, B1));
      Keyspace carts = kv.keyspace("carts");
      carts.batch(batch(A1, A2));
      assertRejectsCrossRouteBatch(carts);
    }
    try (EmbeddedKv kv = open(EmbeddedOptions.defaults())) {
      kv.keyspace("users").batch(batch(A2, B1));
      Keyspace carts = kv.keyspace("carts");
      carts.batch(batch(A2, A1));
      assertRejectsCrossRouteBatch(carts);
      assertThat(carts.count(KeyRange.all())).isEqualTo(2);
    }
  }
}
