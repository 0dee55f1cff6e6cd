package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.examples.AesGcm;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.TransformingEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that stores written by earlier builds open with all their data and accept writes. */
@Tag("compatibility")
@Tag("extended")
final class ReleasedStoresTest {
  private static final Release RELEASE = Release.FIRST;
  private static final Capacity CAPACITY = Capacity.ofEntries(100_000);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void embeddedStoreOfTheOldestReleaseOpensWithAllData(String engine) throws Exception {
    Map<Bytes, Bytes> expected = unpack("embedded-" + engine);
    for (int opened = 0; opened < 2; opened++) {
      try (Kv kv = embedded(engine)) {
        check(kv, expected);
        assertThat(Release.contents(kv.keyspace("other"))).isEqualTo(Map.of(utf8("a"), utf8("2")));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void nodeStoreOfTheOldestReleaseOpensWithAllData(String engine) throws Exception {
    Map<Bytes, Bytes> expected = unpack("node-" + engine);
    String config =
        """
        quoin {
          store { engine = %s, data = "%s" }
          listeners { main { endpoint = "localhost:0" } }
        }
        """
            .formatted(engine, directory.resolve("node-" + engine));
    for (int started = 0; started < 2; started++) {
      try (Node node = Node.start(NodeConfig.parse(config, "test", Map.of()));
          Kv kv = client(node.endpoints().get("main").toString())) {
        check(kv, expected);
      }
    }
  }

  @Test
  @Tag("integration")
  void clusterOfTheOldestReleaseStartsWithAllData() throws Exception {
    Map<Bytes, Bytes> expected = unpack("cluster-mmap");
    List<Node> nodes = new ArrayList<>();
    try {
      for (int i = 1; i <= 3; i++) {
        Path file = directory.resolve("cluster-mmap/node-" + i + ".conf");
        String config =
            Files.readString(file).replace("cluster-mmap/n", directory + "/cluster-mmap/n");
        nodes.add(Node.start(NodeConfig.parse(config, file.toString(), Map.of())));
      }
      try (KvClient kv = client(nodes.get(0).endpoints().get("main").toString())) {
        check(kv, expected);
        assertThat(Release.contents(kv.keyspace("orders"))).isNotEmpty();
        CurrentFeatures.use(kv);
        CurrentFeatures.awaitMinimumLevel(kv);
      }
    } finally {
      nodes.forEach(Node::close);
    }
  }

  @Test
  void clusterAndBackupWrittenByTheLatestReleaseLoadWithDataAndExpiryIntact() throws Exception {
    clustersAndBackupsOfEarlierReleasesKeepDataAndExpiry(Release.LATEST);
  }

  @ParameterizedTest
  @EnumSource(from = "SECOND")
  void embeddedStoresOfEarlierReleasesKeepDataAndExpiry(Release release) throws Exception {
    release.unpack("embedded-", directory);
    for (String engine : List.of("mmap", "rocks", "lmdb")) {
      checkEmbeddedStore(release, engine);
    }
  }

  private void checkEmbeddedStore(Release release, String engine) throws Exception {
    Path dump = directory.resolve("embedded-" + engine + ".default.jsonl");
    Map<Bytes, Bytes> expected = Release.dump(dump);
    for (int opened = 0; opened < 2; opened++) {
      try (Kv kv = embedded(engine)) {
        checkExpiries(kv.keyspace("default"), dump);
        checkCapacity(release, kv, "default");
        check(kv, expected);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releasesBetweenTheOldestAndTheLatest")
  @Tag("integration")
  void clustersAndBackupsOfEarlierReleasesKeepDataAndExpiry(Release release) throws Exception {
    List<Path> configs = release.unpackCluster(directory);
    List<Node> nodes = new ArrayList<>();
    try (Backups backups = Backups.open(directory.resolve("backup"));
        Kv restored =
            EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("restored"))))) {
      assertThat(backups.verify().problems()).isEmpty();
      configs.forEach(config -> nodes.add(Node.start(NodeConfig.read(config, Map.of()))));
      try (KvClient kv = client(nodes.get(0).endpoints().get("main").toString())) {
        if (release != Release.SECOND) {
          Awaits.until(
              "the quota of orders",
              () -> Stream.of("n1", "n2", "n3").anyMatch(node -> reportsQuota(kv, node)));
        }
        checkCapacity(release, kv, "orders");
        for (String name : List.of("default", "orders", "carts")) {
          Path dump = directory.resolve("cluster." + name + ".jsonl");
          Map<Bytes, Bytes> expected = Release.dump(dump);
          assertThat(expected).hasSizeGreaterThan(300);
          assertThat(Release.contents(kv.keyspace(name))).as(name).isEqualTo(expected);
          checkExpiries(kv.keyspace(name), dump);
          kv.keyspace(name).put(utf8("new"), utf8("1"));
          backups.at(backups.windows().get(0).last()).into(restored.keyspace(name), name);
          assertThat(Release.contents(restored.keyspace(name)))
              .as("backup of " + name)
              .isEqualTo(expected);
          checkExpiries(restored.keyspace(name), dump);
        }
        CurrentFeatures.use(kv);
        CurrentFeatures.awaitMinimumLevel(kv);
        if (release.compareTo(Release.FOURTEENTH) >= 0) {
          checkTupleRoute(kv.keyspace("devices"));
        }
        if (release.compareTo(Release.FIFTEENTH) >= 0) {
          backups.at(backups.windows().get(0).last()).into(withLongKeys(restored), "pages");
          checkLongKeys(kv.keyspace("pages"));
          checkLongKeys(restored.keyspace("pages"));
        }
      }
    } finally {
      nodes.parallelStream().forEach(Node::close);
    }
  }

  private static Keyspace withLongKeys(Kv kv) {
    var _ = kv.raiseLimits("pages", 4096, 0);
    return kv.keyspace("pages");
  }

  private void checkLongKeys(Keyspace pages) throws Exception {
    Map<Bytes, Bytes> expected = Release.dump(directory.resolve("cluster.pages.jsonl"));
    assertThat(expected.keySet()).anyMatch(key -> key.length() > 4000);
    assertThat(Release.contents(pages)).isEqualTo(expected);
    pages.put(utf8("x".repeat(4096)), utf8("1"));
  }

  /** A get finds an entry only on the shard that the route chooses today. */
  private void checkTupleRoute(Keyspace devices) throws Exception {
    assertThat(Release.dump(directory.resolve("cluster.devices.jsonl")))
        .hasSize(120)
        .allSatisfy((key, value) -> assertThat(devices.get(key).map(Entry::value)).contains(value));
  }

  @Test
  void encryptedStoreRefusesAWrongSecretAndOpensWithAllData() throws Exception {
    Release.FOURTEENTH.unpack("encrypted", directory);
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> openEncrypted("b"), "the secret that wrote it");
    try (Kv kv = openEncrypted("a")) {
      assertThat(Release.contents(kv.keyspace("users")))
          .hasSize(200)
          .allSatisfy((key, value) ->
              assertThat(value.toUtf8()).isEqualTo(key.toUtf8().replace("user", "name")));
    }
  }

  private Kv openEncrypted(String password) {
    AesGcm cipher = new AesGcm(new SecretKeySpec(utf8(password.repeat(32)).toByteArray(), "AES"));
    MmapEngine files = MmapEngine.open(MmapOptions.at(directory.resolve("encrypted")));
    return EmbeddedKv.open(new TransformingEngine(files, cipher));
  }

  static Stream<Release> releasesBetweenTheOldestAndTheLatest() {
    return Stream.of(Release.values()).filter(one -> one != RELEASE && one != Release.LATEST);
  }

  private static void checkCapacity(Release release, Kv kv, String keyspace) {
    boolean hasCapacities = release.compareTo(Release.FIFTH) >= 0;
    assertThat(kv.capacity(keyspace)).isEqualTo(hasCapacities ? CAPACITY : Capacity.UNLIMITED);
  }

  /** The shard map has a node's old port until the node has announced its new one. */
  private static boolean reportsQuota(KvClient kv, String node) {
    try {
      return kv.admin().describe(node).containsKey(Facts.QUOTA + "orders");
    } catch (KvException e) {
      if (e.code() != ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return false;
    }
  }

  private static void checkExpiries(Keyspace keyspace, Path dump) throws Exception {
    long expiring =
        Files.readAllLines(dump).stream().filter(line -> line.contains("\"expires\"")).count();
    assertThat(Release.dump(dump).keySet())
        .filteredOn(key -> keyspace.expiry(key).isPresent())
        .hasSize((int) expiring);
  }

  private Kv embedded(String engine) {
    StorageEngineFactory factory =
        ServiceLoader.load(StorageEngineFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(one -> one.name().equals(engine))
            .findFirst()
            .orElseThrow();
    Path data = directory.resolve("embedded-" + engine);
    return EmbeddedKv.open(factory.open(data, Platform.system(), StorageListener.NONE, Map.of()));
  }

  private Map<Bytes, Bytes> unpack(String store) throws Exception {
    RELEASE.unpack(store, directory);
    Map<Bytes, Bytes> dump = Release.dump(directory.resolve(store + ".jsonl"));
    assertThat(dump).hasSizeGreaterThan(300);
    return dump;
  }

  /** Checks the contents, then adds one entry to both the store and {@code expected}. */
  private static void check(Kv kv, Map<Bytes, Bytes> expected) {
    assertThat(Release.contents(kv.keyspace("default"))).isEqualTo(expected);
    kv.keyspace("default").put(utf8("new"), utf8("1"));
    expected.put(utf8("new"), utf8("1"));
  }

  private static KvClient client(String endpoint) {
    return KvClient.builder().transport(NettyTransport.client()).endpoints(endpoint).build();
  }
}
