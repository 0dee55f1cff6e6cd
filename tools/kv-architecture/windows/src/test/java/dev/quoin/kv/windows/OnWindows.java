package dev.quoin.kv.windows;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import dev.quoin.kv.tck.CrashTck;
import dev.quoin.kv.tck.LogTck;
import dev.quoin.kv.tck.StorageEngineTck;
import dev.quoin.kv.testkit.TestCluster;
import dev.quoin.kv.testkit.TestClusterOptions;
import dev.quoin.kv.testkit.TestKv;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;

/** The tests that run in the Windows JVM. {@link WineTest} starts them. */
final class OnWindows {
  private OnWindows() {}

  /** Runs the tests of the class that the argument names. */
  public static void main(String[] arguments) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(arguments[0]))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    summary.printFailuresTo(out, 25);
    out.printf(
        "%s on %s: %s passed, %s skipped%n",
        arguments[0],
        System.getProperty("os.name"),
        summary.getTestsSucceededCount(),
        summary.getTestsAbortedCount());
    System.exit(
        summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0 ? 0 : 1);
  }

  static class MmapKit extends StorageEngineTck {
    @Override
    protected StorageEngineFactory factory() {
      return new MmapEngineFactory();
    }
  }

  static class LmdbKit extends StorageEngineTck {
    @Override
    protected StorageEngineFactory factory() {
      return new LmdbEngineFactory();
    }
  }

  static class RocksKit extends StorageEngineTck {
    @Override
    protected StorageEngineFactory factory() {
      return new RocksEngineFactory();
    }
  }

  static class MmapCrashes extends CrashTck {
    @Override
    protected StorageEngineFactory factory() {
      return new MmapEngineFactory();
    }
  }

  static class LmdbCrashes extends CrashTck {
    @Override
    protected StorageEngineFactory factory() {
      return new LmdbEngineFactory();
    }
  }

  static class LogKit extends LogTck {
    @Override
    protected PhysicalLog open(Path directory, Platform platform, int fileBytes) {
      return MmapLog.open(
          MmapLogOptions.at(directory).withPlatform(platform).withFileBytes(fileBytes));
    }
  }

  static class Applications {
    @TempDir Path directory;

    @EnableAutoConfiguration
    @EnableCaching
    static class Boot {}

    @Test
    void aBootApplicationKeepsItsCacheAcrossARestart() {
      String data = "--quoin.data=" + directory.resolve("données du café");
      try (ConfigurableApplicationContext first = SpringApplication.run(Boot.class, data)) {
        prices(first).put("tea", "3");
      }
      try (ConfigurableApplicationContext second = SpringApplication.run(Boot.class, data)) {
        assertThat(prices(second).get("tea", String.class)).isEqualTo("3");
      }
    }

    private static Cache prices(ConfigurableApplicationContext application) {
      return application.getBean(CacheManager.class).getCache("prices");
    }

    @Test
    void theTestkitInjectsAStoreAndACluster(
        @TestKv Kv embedded, @TestKv(cluster = true) Kv cluster) {
      assertStores(embedded);
      assertStores(cluster);
    }

    @Test
    void aSimulatedClusterServesAClient() {
      try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), 1)) {
        assertStores(cluster.client());
      }
    }

    private static void assertStores(Kv kv) {
      Keyspace keys = kv.keyspace("keys");
      keys.put(utf8("key"), utf8("value"));
      assertThat(keys.get(utf8("key")).orElseThrow().value()).isEqualTo(utf8("value"));
    }

    @Test
    void aNodeOfATestClusterCatchesUpAfterARestart() {
      TestClusterOptions options =
          TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory())
              .settings(Map.of("segment-bytes", "65536"))
              .directory(directory);
      Bytes value = Bytes.copyOf(new byte[4096]);
      try (TestCluster cluster = TestCluster.start(options);
          Kv kv = cluster.client()) {
        Keyspace keys = kv.keyspace("keys");
        cluster.kill("n1");
        for (int i = 0; i < 100; i++) {
          keys.put(utf8("key-" + i), value);
        }
        cluster.restart("n1");
        cluster.kill("n2");
        keys.put(utf8("last"), value);
        assertThat(keys.get(utf8("key-0")).orElseThrow().value()).isEqualTo(value);
      }
    }
  }
}
