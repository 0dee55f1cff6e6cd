package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.message.Request;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeapLimitsTest {
  private static final HeapLimits SMALL = new HeapLimits(96 << 20);

  private ClusterFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new ClusterFixture(directory);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static void assertTooLarge(Runnable check) {
    assertThatThrownBy(check::run)
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
  }

  private static Request batch(int mebibytes) {
    Bytes value = Bytes.copyOf(new byte[1 << 20]);
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < mebibytes; i++) {
      batch.put(utf8("k" + i), value);
    }
    return new Request.Batch("single", batch.build());
  }

  @Test
  void onlyASmallHeapLowersTheLimitOfABatch() {
    SMALL.check(batch(11), fixture.cluster.catalog());
    assertTooLarge(() -> SMALL.check(batch(12), fixture.cluster.catalog()));
    new HeapLimits(256 << 20).check(batch(20), fixture.cluster.catalog());
  }

  @Test
  void newPoolMustFitBesideTheExistingReplicas() {
    SMALL.checkPool(148, 3, fixture.cluster.catalog());
    assertTooLarge(() -> SMALL.checkPool(149, 3, fixture.cluster.catalog()));
  }

  @Test
  void nodeAppliesTheLimitsOfItsOwnHeap() {
    int keys = (int) (RequestKeys.MAX_DECODED / 2 + 1);
    Request getAll =
        new Request.GetAll("default", Collections.nCopies(keys, utf8("k")), ReadOptions.DEFAULT);

    assertTooLarge(() -> fixture.call(getAll));
  }
}
