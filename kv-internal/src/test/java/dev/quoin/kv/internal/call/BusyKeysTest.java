package dev.quoin.kv.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BusyKeysTest {
  private final BusyKeys busy = new BusyKeys();

  private static List<Bytes> keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> Bytes.utf8("k" + i)).toList();
  }

  @Test
  void pipelineIsContendedOnlyWhileAnotherUsesManyOfItsKeys() {
    assertThat(busy.begin(keys(0, 10)).isContended()).isFalse();
    assertThat(busy.begin(keys(9, 19)).isContended()).isFalse();
    BusyKeys.Use third = busy.begin(keys(0, 10));
    assertThat(third.isContended()).isTrue();

    third.end();
    assertThat(busy.begin(keys(0, 10)).isContended()).isFalse();
  }

  @Test
  void importsOfTheSameKeysAreNotContended() {
    busy.begin(keys(0, 100));
    assertThat(busy.begin(keys(0, 100)).isContended()).isFalse();
  }
}
