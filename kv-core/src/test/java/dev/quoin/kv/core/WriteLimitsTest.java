package dev.quoin.kv.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.BatchOperation;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class WriteLimitsTest {
  private static final WriteLimits SMALL = new WriteLimits(96 << 20);

  private static BatchOperation batch(int values, int valueBytes) {
    Batch one = Batch.builder().put(Bytes.utf8("k"), Bytes.copyOf(new byte[valueBytes])).build();
    return new BatchOperation(1, Collections.nCopies(values, one.writes().get(0)));
  }

  private static void assertTooLarge(Runnable check) {
    assertThatThrownBy(check::run)
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
  }

  @Test
  void onlyASmallHeapLowersTheLimitOfABatch() {
    SMALL.check(batch(1, 16 << 20));
    assertTooLarge(() -> SMALL.check(batch(17, 1 << 20)));
    new WriteLimits(192 << 20).check(batch(100, 1 << 20));
  }

  @Test
  void transactionMayRewriteASixthOfTheHeapOrOneValueOfTheMaximumSize() {
    SMALL.checkRewritten(16 << 20);
    assertTooLarge(() -> SMALL.checkRewritten(17 << 20));
    WriteLimits large = new WriteLimits(600 << 20);
    large.checkRewritten(100 << 20);
    assertTooLarge(() -> large.checkRewritten((100 << 20) + 1));
  }
}
