package dev.quoin.kv.core.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.ValueHeader;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeBlockTest {
  private static final int PUT_BYTES = 10_000;

  @ParameterizedTest
  @ValueSource(ints = {1, 40, 60, 100})
  void blockCountsAllThatItKeepsOfARequest(int effectivePercent) {
    Bytes request = Bytes.copyOf(new byte[100 * PUT_BYTES]);
    List<StoredChange> changes =
        IntStream.range(0, effectivePercent).mapToObj(i -> put(i, request)).toList();

    ChangeBlock block = ChangeBlock.of(List.of(), changes);

    long kept =
        block.changes().stream()
            .flatMap(each -> Stream.of(each.changed().key(), each.changed().value()))
            .map(UnsafeBytes::array)
            .distinct()
            .mapToLong(array -> array.length)
            .sum();
    assertThat(block.changes()).isEqualTo(changes);
    assertThat(block.bytes()).isBetween(kept, 2L * effectivePercent * PUT_BYTES);
  }

  private static StoredChange put(int offset, Bytes request) {
    Bytes part = request.slice(offset * PUT_BYTES, (offset + 1) * PUT_BYTES);
    ValueHeader header = new ValueHeader(1, 0, 0, ValueHeader.NEVER);
    return StoredChange.of(1, offset, 1, part.slice(0, 8), part.slice(8, PUT_BYTES), header);
  }
}
