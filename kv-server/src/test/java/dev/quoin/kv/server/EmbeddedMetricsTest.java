package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedKvMetrics;
import dev.quoin.kv.core.EmbeddedKvModule;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.MmapStorageModule;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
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
  void failedConditionsAreNotCountedAsOk() {
    try (EmbeddedKv kv = EmbeddedKv.open(directory)) {
      var _ = EmbeddedKvMetrics.observe(kv, "orders", registry);
      Keyspace users = kv.keyspace("users");
      Bytes key = utf8("a");
      Version stale = users.put(key, key);
      users.async().put(key, key).join();

      assertThat(users.putIfAbsent(key, key)).isEmpty();
      assertThat(users.async().compareAndSet(key, stale, key).join()).isEmpty();
      assertThat(
              users
                  .async()
                  .put(key, key, PutOptions.ifAbsent())
                  .handle((_, failure) -> failure)
                  .join())
          .isNotNull();
      assertFails(
          ErrorCode.CONDITION_FAILED, () -> users.delete(key, DeleteOptions.ifVersion(stale)));

      assertThat(calls("put", "ok")).isEqualTo(2);
      assertThat(calls("put", "condition_failed")).isEqualTo(3);
      assertThat(calls("delete", "condition_failed")).isOne();
    }
  }

  @Test
  void asynchronousWriteIsTimedWithItsSync() {
    FakeClock clock = new FakeClock();
    Platform platform = Platform.system().withClock(clock);
    StorageEngine slow =
        new EngineDecorator(ReferenceEngine.open(directory, platform, StorageListener.NONE)) {
          @Override
          public void sync() {
            clock.advance(Duration.ofSeconds(1));
            super.sync();
          }
        };
    try (EmbeddedKv kv = EmbeddedKv.open(slow, EmbeddedOptions.defaults().platform(platform))) {
      Keyspace users = kv.keyspace("users");
      users.put(utf8("a"), utf8("1"));
      var _ = EmbeddedKvMetrics.observe(kv, "orders", registry);
      users.async().put(utf8("a"), utf8("2")).join();

      Timer puts = registry.get("quoin.client.calls").tags("verb", "put", "outcome", "ok").timer();
      assertThat(puts.count()).isOne();
      assertThat(puts.totalTime(TimeUnit.SECONDS)).isGreaterThanOrEqualTo(1);
    }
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
