package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.MINUTE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Page;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table whose first 400 rows are small, and whose last 150 take 45 MB. */
@Tag("extended")
class LargeRowsTest {
  private static final long SMALL = 400;
  private static final long ROWS = 550;
  private static final String LARGE = "x".repeat(300_000);
  private static final Index<String, Boolean> ALL = Index.of("all", Boolean.class, row -> true);

  private RecordStore store;
  private long bytesRead;

  @BeforeEach
  void open(@TestKv Kv kv) {
    store =
        RecordStore.of(kv, "app").withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
  }

  private Table<Long, String> indexed() {
    return store.table("documents", Long.class, Codec.utf8(), ALL);
  }

  private Table<Long, String> plain() {
    return store.table("documents", Long.class, Codec.utf8());
  }

  private static void fill(Table<Long, String> table, long from, long step) {
    for (long id = from; id < ROWS; id += step) {
      table.insert(id, id < SMALL ? "draft" : LARGE);
    }
  }

  private void count(Collection<Entry> entries) {
    entries.forEach(entry -> bytesRead += entry.value().length());
  }

  private TableReader<Long, String> counting(Table<Long, String> table) {
    RecordReads reads = table.layout.context.reads();
    return new TableReader<>(
        table.layout,
        new RecordReads(
            keys -> {
              var found = reads.getter().apply(keys);
              count(found.values());
              return found;
            },
            scan -> {
              Page page = reads.scanner().apply(scan);
              count(page.entries());
              return page;
            },
            reads.counter(),
            reads.isEmbedded()));
  }

  private void assertStreamsInBatches(Selection<Long, String> selection) {
    List<Long> keys = new ArrayList<>();
    for (Iterator<Row<Long, String>> rows = selection.stream().iterator(); rows.hasNext(); ) {
      keys.add(rows.next().key());
      assertThat(bytesRead).isLessThan(3 * RecordReads.BATCH_BYTES);
      bytesRead = 0;
    }
    assertThat(keys).isEqualTo(LongStream.range(0, ROWS).boxed().toList());
  }

  @Test
  void streamFetchesAFewMegabytesAtATime() {
    fill(indexed(), 0, 1);

    assertStreamsInBatches(counting(indexed()).byKey().all());
    assertStreamsInBatches(counting(indexed()).by(ALL).all());
    assertThat(indexed().by(ALL).all().reversed().first(100)).hasSize(100);
  }

  @Test
  void batchThatEndsEarlySkipsNoNotedRow() {
    fill(indexed(), 0, 2);
    fill(plain(), 1, 2);

    assertThat(indexed().by(ALL).all().stream().map(Row::key).toList())
        .isEqualTo(LongStream.range(0, ROWS).boxed().toList());
  }

  @Test
  void stepOfABuildHoldsAFewMegabytes() throws InterruptedException {
    fill(plain(), 0, 1);
    Index<String, Boolean> counted =
        Index.of("all", Boolean.class, row -> (bytesRead += row.length()) > 0);
    var table = store.table("documents", Long.class, Codec.utf8(), counted);
    IndexPass<String> pass = new IndexPass<>(requireNonNull(table.layout.indexers.get(ALL.id)));

    while (pass.step()) {
      assertThat(bytesRead).isLessThan(3 * RecordReads.BATCH_BYTES);
      bytesRead = 0;
    }

    indexed().awaitIndexes(MINUTE);
    assertThat(indexed().by(ALL).all().stream().count()).isEqualTo(ROWS);
    assertThat(indexed().verify()).isEmpty();
  }
}
