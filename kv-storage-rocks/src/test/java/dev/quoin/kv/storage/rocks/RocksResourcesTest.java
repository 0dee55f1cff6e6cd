package dev.quoin.kv.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RocksResourcesTest {
  @ParameterizedTest
  @CsvSource({
    "500, 160, 28",
    "256, 128, 16",
    "2048, 1024, 256",
    "4096, 3072, 256",
    "8192, 8192, 256"
  })
  void defaultCacheFollowsWhatTheHeapLeaves(long memoryMib, long heapMib, long cacheMib) {
    long share = RocksResources.share(memoryMib << 20, heapMib << 20);

    assertThat(Math.min(share, RocksResources.DEFAULT_CACHE_BYTES) >> 20).isEqualTo(cacheMib);
  }
}
