package dev.quoin.kv.cluster.shard.eventual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.internal.HeapShare;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PendingWritesTest {
  private static final int MIB = 1 << 20;

  @Test
  void replicasOfANodeShareOneLimitAndReturnTheirPart() {
    HeapShare heap = new HeapShare(16 * MIB);
    WorkingMemory memory = WorkingMemory.of(heap);
    List<PendingWrites> replicas =
        Stream.generate(() -> new PendingWrites(heap, memory)).limit(4).toList();
    PendingWrites.Write first = Objects.requireNonNull(replicas.get(0).add(List.of(), MIB));
    assertThat(replicas.get(1).add(List.of(), MIB)).isNotNull();
    assertThat(replicas.get(2).add(List.of(), MIB)).as("one may exceed the limit").isNotNull();
    assertThat(replicas.get(3).add(List.of(), MIB)).isNull();

    replicas.get(0).markVisible(first, 0);
    replicas.get(1).fail(KvException.notApplied(ErrorCode.CLOSED, "closed"));

    assertThat(replicas.get(3).add(List.of(), 2 * MIB)).isNotNull();
  }
}
