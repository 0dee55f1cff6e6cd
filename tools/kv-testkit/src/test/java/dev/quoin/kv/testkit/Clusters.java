package dev.quoin.kv.testkit;

import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.replication.ReplicatedStore;
import java.util.Map;

/** Creates the in-process clusters that these tests use. */
final class Clusters {
  private static final int FILE_BYTES = 1 << 20;

  private Clusters() {}

  /** Returns options with files small enough for an in-memory disk. */
  static TestClusterOptions inMemory() {
    return TestClusterOptions.of(
            new MmapEngineFactory(),
            (directory, platform) ->
                MmapLog.open(
                    MmapLogOptions.at(directory).withPlatform(platform).withFileBytes(FILE_BYTES)))
        .settings(Map.of("segment-bytes", "65536", "index-memory-bytes", "4194304"));
  }

  /** Starts a cluster with the keyspace that the kit uses. */
  static TestCluster start(TestClusterOptions options) {
    TestCluster cluster = TestCluster.start(options);
    cluster.createKeyspace(ReplicatedStore.KEYSPACE, RouteRule.tag());
    return cluster;
  }
}
