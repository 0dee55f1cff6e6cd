package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests creating and dropping keyspaces. */
class KeyspacesTest {
  @TempDir Path directory;

  private StorageEngine engine() {
    return Stores.engine(directory);
  }

  private static KvException rejection(ServedStore store, Request request) {
    KvException rejected = failureOf(() -> store.execute(request));
    assertThat(rejected.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    return rejected;
  }

  @Test
  void dropKeyspaceDeletesItsTableAndFreesItsName() {
    StorageEngine engine = engine();
    try (ServedStore store = new ServedStore(engine)) {
      Keyspace handle = store.kv.keyspace("k");
      handle.put(utf8("a"), utf8("1"));
      store.execute(put("b", "2"));
      assertThat(engine.tableNames()).contains("d1");
      assertThat(store.execute(new Request.DropKeyspace("k"))).isEqualTo(Response.Done.INSTANCE);
      assertThat(engine.tableNames()).doesNotContain("d1");
      assertThat(store.kv.keyspaces()).isEmpty();
      assertThat(handle.get(utf8("a"))).as("through an existing handle").isEmpty();
      assertThat(rejection(store, new Request.DropKeyspace("k")).code())
          .isEqualTo(ErrorCode.NOT_FOUND);
      handle.put(utf8("c"), utf8("3"));
      store.execute(put("d", "4"));
      assertThat(store.value("c")).isEqualTo("3");
      assertThat(handle.count(KeyRange.all())).isEqualTo(2);
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertThat(store.value("a")).isEqualTo("-");
      assertThat(store.value("d")).isEqualTo("4");
    }
  }

  @Test
  void openDeletesTheTableLeftByAnInterruptedKeyspaceDrop() {
    StorageEngine engine =
        new EngineDecorator(engine()) {
          @Override
          public void dropTable(Table table) {
            throw KvException.notApplied(ErrorCode.IO_ERROR, "injected");
          }
        };
    try (ServedStore store = new ServedStore(engine)) {
      store.execute(put("a", "1"));
      KvException failure = failureOf(() -> store.execute(new Request.DropKeyspace("k")));
      assertThat(failure.outcome()).isEqualTo(Outcome.PARTIAL);
    }
    StorageEngine again = engine();
    try (ServedStore store = new ServedStore(again)) {
      assertThat(store.kv.keyspaces()).isEmpty();
      assertThat(again.tableNames()).doesNotContain("d1");
    }
  }

  @Test
  void explicitlyCreatedKeyspaceStillEnforcesItsKeyRoutingRuleAfterReopening() {
    Request batch =
        new Request.Batch(
            "k", Batch.builder().put(utf8("a"), utf8("1")).put(utf8("b"), utf8("1")).build());
    try (ServedStore store = new ServedStore(engine())) {
      store.execute(new Request.CreateKeyspace("k", "", RouteRule.whole()));
      assertThat(rejection(store, batch).code()).isEqualTo(ErrorCode.CROSS_SHARD);
      assertThat(rejection(store, new Request.CreateKeyspace("k", "", RouteRule.tag())).code())
          .isEqualTo(ErrorCode.CONDITION_FAILED);
      assertThat(rejection(store, new Request.CreateKeyspace("l", "p", RouteRule.tag())).code())
          .isEqualTo(ErrorCode.NOT_FOUND);
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertThat(rejection(store, batch).code()).isEqualTo(ErrorCode.CROSS_SHARD);
    }
  }

  @Test
  void keyspaceLimitRejectsNewKeyspacesButNotWritesToExistingOnes() {
    try (ServedStore store = new ServedStore(engine())) {
      store.service.limitKeyspaces(2);
      store.execute(put("a", "1"));
      store.execute(new Request.CreateKeyspace("second", "", RouteRule.single()));
      KvException rejected = failureOf(() -> store.kv.keyspace("third").put(utf8("a"), utf8("1")));
      assertThat(rejected.code()).isEqualTo(ErrorCode.TOO_LARGE);
      assertThat(rejected).hasMessageContaining("third").hasMessageContaining("2");
      store.execute(put("a", "2"));
      store.execute(new Request.DropKeyspace("second"));
      store.kv.keyspace("third").put(utf8("a"), utf8("1"));
      assertThat(store.execute(new Request.ListKeyspaces()))
          .isEqualTo(new Response.Names(List.of("k", "third")));
    }
  }
}
