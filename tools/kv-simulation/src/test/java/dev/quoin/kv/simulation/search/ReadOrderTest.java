package dev.quoin.kv.simulation.search;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.testkit.TestKv;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of read through {@link Kv} agrees on when a transaction happened. */
@Tag("integration")
class ReadOrderTest {
  private static final String NAME = "rounds";
  private static final Bytes ROUND = utf8("round");
  private static final int ROWS = 300;
  private static final int ROUNDS = 600;

  @TempDir Path directory;

  @Test
  void readsOfAnEmbeddedStoreNeverGoBack(@TestKv Kv kv) {
    race(kv);
  }

  @Test
  void readsOfAStandaloneNodeNeverGoBack() {
    try (NodeStack stack = new NodeStack(NettyTransport.NAME, directory)) {
      race(stack.kv());
    }
  }

  @Test
  void readsOfAClusterNeverGoBack(@TestKv(cluster = true) Kv kv) {
    race(kv);
  }

  private static void race(Kv kv) {
    Keyspace keyspace = kv.keyspace(NAME);
    Scan firstRow = Scan.prefix(ROUND).limit(1);
    List<Supplier<Entry>> reads =
        List.of(
            () -> keyspace.get(ROUND).orElseThrow(),
            () -> keyspace.getAll(List.of(ROUND, row(0, 0))).get(ROUND),
            () -> keyspace.scan(firstRow).entries().get(0),
            () -> kv.read(Set.of(NAME), view -> view.get(NAME, ROUND).orElseThrow()));
    write(kv, 0);
    Workers writer = new Workers();
    AtomicInteger checked = new AtomicInteger();
    writer.start(() -> {
      for (int round = 1; round <= ROUNDS; round++) {
        write(kv, round);
        while (checked.get() < round) {
          LockSupport.parkNanos(10_000);
        }
      }
    });
    try {
      for (int round = 1; round <= ROUNDS; round++) {
        // Mostly gets, which are quick enough to see a write before it returns.
        Supplier<Entry> first = reads.get(round % 5 == 0 ? round / 20 % reads.size() : 0);
        Bytes value = utf8(Integer.toString(round));
        while (!first.get().value().equals(value) && !writer.hasFailed()) {
          Thread.onSpinWait();
        }
        assertThat(reads.get(round % reads.size()).get().value()).isEqualTo(value);
        checked.set(round);
      }
    } finally {
      checked.set(ROUNDS);
      writer.join();
    }
  }

  private static Bytes row(int round, int number) {
    return utf8("row/" + round + "/" + number);
  }

  private static void write(Kv kv, int round) {
    Bytes value = utf8(Integer.toString(round));
    kv.transact(tx -> {
      tx.put(NAME, ROUND, value);
      for (int i = 0; i < ROWS; i++) {
        tx.delete(NAME, row(round - 1, i));
        tx.put(NAME, row(round, i), value);
      }
      return true;
    });
  }
}
