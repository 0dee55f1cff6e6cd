package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Durability;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LmdbErrorTest {
  @TempDir Path dir;

  @Test
  void outOfMemoryErrorRollsBackTheBatchAndBlocksNoOtherWriter() throws Exception {
    NativeLibrary.load();
    Store store = Store.open(LmdbOptions.at(dir));
    try {
      store.tables().create("t");
      LmdbTable table = store.tables().find("t");
      AtomicInteger next = new AtomicInteger();
      AtomicInteger acknowledged = new AtomicInteger();
      Callable<Void> writer =
          () -> {
            for (int i = next.getAndIncrement(); i < 200; i = next.getAndIncrement()) {
              try {
                store
                    .queue()
                    .submit(WriteRequest.of(new TwoPuts(table, i), 100, Durability.BUFFERED));
                acknowledged.incrementAndGet();
              } catch (KvException e) {
                assertThat(e).hasCauseInstanceOf(OutOfMemoryError.class);
              }
            }
            return null;
          };
      EngineFixture.runConcurrently(List.of(writer, writer, writer, writer));
      assertThat(acknowledged).hasValueBetween(1, 180);
      assertThat(store.statistics().entries()).isEqualTo(2L * acknowledged.get());
    } finally {
      store.close();
    }
  }

  /** Every tenth batch fails between its puts. */
  private record TwoPuts(LmdbTable table, int number) implements WriteRequest.Change {
    @Override
    public void check() {}

    @Override
    public boolean addsData() {
      return true;
    }

    @Override
    public void apply(Transaction transaction) {
      transaction.put(table, utf8("a" + number), Bytes.EMPTY, Bytes.EMPTY);
      if (number % 10 == 0) {
        throw new OutOfMemoryError("injected");
      }
      transaction.put(table, utf8("b" + number), Bytes.EMPTY, Bytes.EMPTY);
    }
  }
}
