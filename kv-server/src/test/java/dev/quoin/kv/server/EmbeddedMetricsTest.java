package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedKvMetrics;
import dev.quoin.kv.core.EmbeddedKvModule;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.MmapStorageModule;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedMetricsTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  @TempDir Path directory;

  private long calls(String verb, String outcome) {
    return registry
        .get("quoin.client.calls")
        .tags("verb", verb, "outcome", outcome)
        .timer()
        .count();
  }

  private void useAndClose(Kv kv, String name) {
    try (kv) {
      Keyspace users = kv.keyspace("users");
      users.put(utf8("a"), utf8("1"));
      users.async().put(utf8("b"), utf8("2")).join();
      assertThat(users.get(utf8("a"))).isPresent();
      kv.inTransaction(tx -> tx.put("users", utf8("c"), utf8("3")));
      assertFails(ErrorCode.INVALID_ARGUMENT, () -> users.put(Bytes.EMPTY, utf8("1")));

      assertThat(calls("put", "ok")).isEqualTo(2);
      assertThat(calls("put", "invalid_argument")).isOne();
      assertThat(calls("get", "ok")).isOne();
      assertThat(calls("transact", "ok")).isOne();
      assertThat(registry.get("quoin.storage.entries").tag("node", name).gauge().value())
          .isGreaterThanOrEqualTo(3);
      assertThat(registry.get("quoin.storage.sync").timer().count()).isGreaterThanOrEqualTo(3);
    }
    assertThat(registry.find("quoin.storage.entries").gauges()).isEmpty();
  }

  @Test
  void storeThatOpensItsEngineReportsCallsAndSyncs() {
    EmbeddedKv kv = EmbeddedKv.open(directory);
    var _ = EmbeddedKvMetrics.observe(kv, "orders", registry);
    useAndClose(kv, "orders");
  }

  @Test
  void guiceGivesTheBoundRegistryToTheStoreAndItsEngine() {
    useAndClose(
        Guice.createInjector(
                new MmapStorageModule(MmapOptions.at(directory)),
                new EmbeddedKvModule(),
                binder -> binder.bind(MeterRegistry.class).toInstance(registry))
            .getInstance(Kv.class),
        "embedded");
  }
}
