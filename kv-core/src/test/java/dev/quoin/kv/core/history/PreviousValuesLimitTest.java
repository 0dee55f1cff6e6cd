package dev.quoin.kv.core.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ValueHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PreviousValuesLimitTest {
  private static final Bytes LARGE = Bytes.copyOf(new byte[1 << 20]);

  private final PreviousValues values = new PreviousValues();

  private static StoredChange change(@Nullable Bytes value) {
    return StoredChange.of(
        1, 0, 1, Bytes.utf8("k"), value, new ValueHeader(1, 0, 0, ValueHeader.NEVER));
  }

  private StoredChange afterAGibibyteOf(StoredChange change) {
    for (int mebibytes = 0; mebibytes < 1_024; mebibytes++) {
      var _ = values.addTo(change, LARGE);
    }
    return values.addTo(change, LARGE);
  }

  @Test
  void updateBeyondTheLimitDoesNotLookLikeACreation() {
    assertThat(afterAGibibyteOf(change(Bytes.EMPTY)).knowsPrevious()).isFalse();
    assertThat(values.addTo(change(Bytes.EMPTY), null).knowsPrevious()).isTrue();
  }

  @Test
  void deletionBeyondTheLimitEndsNoWatch() {
    StoredChange deletion = afterAGibibyteOf(change(null));

    assertThat(deletion.knowsPrevious()).isTrue();
    assertThat(deletion.changed().previous()).isNull();
    assertThat(values.addTo(change(Bytes.EMPTY), LARGE).changed().previous()).isEqualTo(LARGE);
  }
}
