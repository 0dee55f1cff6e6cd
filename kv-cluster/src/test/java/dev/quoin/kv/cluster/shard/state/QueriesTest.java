package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Failures;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueriesTest {
  private static final int KEYSPACE = 7;

  @TempDir Path directory;

  private StorageEngine engine;
  private KeyspaceStateMachine machine;
  private long index;

  @BeforeEach
  void open() {
    engine = Stores.engine(directory.resolve("e"));
    machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void apply(Command command) {
    index++;
    machine.apply(
        List.of(
            new LogEntry(index, HybridLogicalClock.at(index), List.of(Submission.of(command)))));
  }

  private void put(Bytes key, Bytes value, long expiresAtMillis) {
    apply(new PutOperation(KEYSPACE, key, value, Condition.ALWAYS, expiresAtMillis));
  }

  private Response read(Query query) {
    return machine.read(query, 0, () -> false).response();
  }

  @Test
  void queriesOfAMissingKeyspaceReturnNothingAndCreateNoTable() {
    assertThat(read(new Query.Get(KEYSPACE, utf8("a")))).isEqualTo(Response.Found.NOTHING);
    assertThat(read(new Query.GetAll(KEYSPACE, List.of(utf8("a")))))
        .isEqualTo(new Response.Entries(List.of()));
    assertThat(read(new Query.ReadPage(KEYSPACE, Scan.all())))
        .isEqualTo(new Response.Page(List.of(), false));
    assertThat(read(new Query.Count(KEYSPACE, KeyRange.all()))).isEqualTo(new Response.Counted(0));
    assertThat(machine.get(KEYSPACE, utf8("a"))).isNull();
    assertThat(engine.tableNames()).containsExactly("meta", "session");
  }

  @Test
  void randomQueriesMatchASortedMapModel() {
    SplittableRandom random = new SplittableRandom(4);
    TreeMap<Bytes, Entry> model = new TreeMap<>();
    TreeMap<Bytes, Long> expiries = new TreeMap<>();
    for (int i = 0; i < 2_000; i++) {
      Bytes key = utf8("k" + random.nextInt(300));
      long expiry = random.nextInt(3) == 0 ? random.nextLong(1, 3_000) : 0;
      put(key, utf8("v" + i), expiry);
      model.put(key, new Entry(key, utf8("v" + i), new Version(index, 0)));
      expiries.put(key, expiry);
    }
    model.keySet().removeIf(key -> expiries.get(key) != 0 && index >= expiries.get(key));
    assertThat(model.size()).isBetween(100, 299);

    for (int i = 0; i < 300; i++) {
      Bytes key = utf8("k" + i);
      Response.Found found = (Response.Found) read(new Query.Get(KEYSPACE, key));
      assertThat(found.entry()).isEqualTo(model.get(key));
    }
    List<Bytes> keys = List.of(utf8("k7"), utf8("no"), utf8("k120"), utf8("k5"), utf8("k44"));
    assertThat(read(new Query.GetAll(KEYSPACE, keys)))
        .isEqualTo(
            new Response.Entries(
                keys.stream().filter(model::containsKey).map(model::get).toList()));
    for (int i = 0; i < 200; i++) {
      Bytes one = utf8("k" + random.nextInt(300));
      Bytes other = utf8("k" + random.nextInt(300));
      KeyRange range = new KeyRange(random.nextBoolean() ? null : one, other);
      Map<Bytes, Entry> within = within(model, range);
      assertThat(read(new Query.Count(KEYSPACE, range)))
          .isEqualTo(new Response.Counted(within.size()));
      Scan scan = Scan.range(range).pageBytes(random.nextInt(1, 900));
      scan = random.nextBoolean() ? scan : scan.reversed();
      scan = random.nextBoolean() ? scan : scan.limit(random.nextLong(60));
      checkPages(scan, new ArrayList<>(within.values()));
    }
  }

  private static Map<Bytes, Entry> within(Map<Bytes, Entry> model, KeyRange range) {
    TreeMap<Bytes, Entry> within = new TreeMap<>(model);
    within.keySet().removeIf(key -> !range.contains(key));
    return within;
  }

  /** Reads a scan page by page, as its caller does. */
  private void checkPages(Scan scan, List<Entry> expected) {
    if (scan.isReverse()) {
      Collections.reverse(expected);
    }
    List<Entry> found = new ArrayList<>();
    Scan rest = scan;
    while (rest != null) {
      Response.Page page = (Response.Page) read(new Query.ReadPage(KEYSPACE, rest));
      found.addAll(page.entries());
      int last = page.entries().size() - 1;
      assertThat(
              page.entries().stream().limit(Math.max(last, 0)).mapToInt(QueriesTest::bytes).sum())
          .as("bytes before the last entry")
          .isLessThan(scan.pageBytes());
      rest = page.more() ? rest.after(page.entries().get(last).key(), last + 1) : null;
    }
    assertThat(found)
        .as(scan.toString())
        .isEqualTo(expected.subList(0, (int) Math.min(scan.limit(), expected.size())));
  }

  private static int bytes(Entry entry) {
    return entry.key().length() + entry.value().length();
  }

  @Test
  void keysOnlyScanOmitsValues() {
    put(utf8("a"), utf8("1"), 0);
    assertThat(read(new Query.ReadPage(KEYSPACE, Scan.all().keysOnly())))
        .isEqualTo(
            new Response.Page(
                List.of(new Entry(utf8("a"), Bytes.EMPTY, new Version(1, 0))), false));
  }

  @Test
  void getAllAndScanResponsesAreLimitedInSize() {
    Bytes large = Bytes.copyOf(new byte[7 << 20]);
    for (String key : List.of("a", "b", "c")) {
      put(utf8(key), large, 0);
    }
    List<Bytes> keys = List.of(utf8("a"), utf8("b"), utf8("c"));
    assertThatThrownBy(() -> read(new Query.GetAll(KEYSPACE, keys)))
        .extracting(Failures::codeOf)
        .isEqualTo(ErrorCode.TOO_LARGE);
    Response.Page page =
        (Response.Page) read(new Query.ReadPage(KEYSPACE, Scan.all().pageBytes(100 << 20)));
    assertThat(page.entries()).hasSize(1);
    assertThat(page.more()).isTrue();
  }

  @Test
  void longQueriesFailWhenTheirDeadlinePasses() {
    for (int i = 0; i < 600; i++) {
      put(utf8("k" + i), Bytes.EMPTY, 0);
    }
    for (Query query :
        List.of(
            new Query.Count(KEYSPACE, KeyRange.all()),
            new Query.ReadPage(KEYSPACE, Scan.all()),
            new Query.GetAll(KEYSPACE, Collections.nCopies(600, utf8("k1"))))) {
      assertThatThrownBy(() -> machine.read(query, 0, () -> true))
          .as(query.toString())
          .extracting(Failures::codeOf)
          .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }
  }

  @Test
  void concurrentReadNeverSeesAPartialBatchOrWritesBeyondTheReportedLogIndex()
      throws InterruptedException {
    List<Bytes> keys = List.of(utf8("a"), utf8("b"));
    AtomicBoolean stop = new AtomicBoolean();
    Thread writer =
        new Thread(() -> {
          while (!stop.get()) {
            Bytes value = utf8("v" + index);
            apply(
                new BatchOperation(
                    KEYSPACE,
                    Batch.builder()
                        .put(keys.get(0), value)
                        .put(keys.get(1), value)
                        .build()
                        .writes()));
          }
        });
    apply(
        new BatchOperation(
            KEYSPACE, Batch.builder().put(keys.get(0), keys.get(0)).build().writes()));
    writer.start();
    try {
      for (int i = 0; i < 3_000; i++) {
        Response.Entries all = (Response.Entries) read(new Query.GetAll(KEYSPACE, keys));
        Entry last = all.entries().getLast();
        assertThat(all.entries()).extracting(Entry::version).containsOnly(last.version());
        assertThat(machine.visibleIndex()).isGreaterThanOrEqualTo(last.version().index());
      }
    } finally {
      stop.set(true);
      writer.join();
    }
  }
}
