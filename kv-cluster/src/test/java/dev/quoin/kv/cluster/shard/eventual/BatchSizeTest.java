package dev.quoin.kv.cluster.shard.eventual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BatchSizeTest {
  private static final Stamps STAMPS =
      new Stamps(Platform.system().clock(), "n1", new TombstoneTiming(Duration.ofHours(1)));

  @Test
  void sizeIsThatOfTheCells() {
    Random random = new Random(Seeds.next("batch sizes"));
    for (int round = 0; round < 100; round++) {
      Batch.Builder writes = Batch.builder();
      for (int i = random.nextInt(50); i >= 0; i--) {
        Bytes key = Bytes.utf8("k".repeat(1 + 20 * random.nextInt(30)));
        Bytes value = Bytes.copyOf(new byte[random.nextInt(200)]);
        switch (random.nextInt(3)) {
          case 0 -> writes.put(key, value);
          case 1 -> writes.put(key, value, Expiry.after(Duration.ofHours(1)));
          default -> writes.delete(key);
        }
      }
      BatchOperation batch = new BatchOperation(1 + random.nextInt(300), writes.build().writes());
      List<Cell> cells =
          CommandEffect.batch(batch, STAMPS)
              .cells()
              .apply(new ValueHeader(1, 0, 1, ValueHeader.NEVER));

      BatchSize size = BatchSize.atLeast(batch);

      assertThat(size.stored().bytes()).isEqualTo(Cell.cost(cells).bytes());
      assertThat(size.loggedBytes())
          .isEqualTo(CellCodec.maxBytes(cells))
          .isLessThanOrEqualTo(BatchSize.atMost(batch).loggedBytes());
    }
  }
}
