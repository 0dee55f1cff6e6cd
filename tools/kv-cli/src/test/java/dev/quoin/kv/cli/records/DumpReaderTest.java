package dev.quoin.kv.cli.records;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreKeyspaces;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.internal.ForwardingStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DumpReaderTest {
  private static final Expiry LATER = Expiry.at(Instant.parse("2900-01-31T12:00:00.123Z"));

  @TempDir Path directory;

  private EmbeddedKv store;
  private Keyspace keyspace;

  @BeforeEach
  void open() {
    store = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)));
    keyspace = store.keyspace("default");
    keyspace.put(utf8("a"), utf8("1"), PutOptions.ALWAYS.expires(LATER));
    keyspace.put(utf8("b"), utf8("2"));
    keyspace.put(utf8("c"), utf8("3"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void dumpedRecordsIncludeTheirExpiryOrTheEndOfTheirLease() {
    try (Lease lease = store.lease(Duration.ofHours(1))) {
      lease.put("default", utf8("d"), utf8("4"));
      assertThat(
              new DumpReader(
                      keyspace::scan,
                      scan -> StoreKeyspaces.scanWithExpiries(keyspace, scan),
                      KeyRange.all())
                  .next())
          .containsExactly(
              new FileRecord(utf8("a"), utf8("1"), LATER),
              new FileRecord(utf8("b"), utf8("2")),
              new FileRecord(utf8("c"), utf8("3")),
              new FileRecord(
                  utf8("d"), utf8("4"), Expiry.at(keyspace.expiry(utf8("d")).orElseThrow())));
    }
  }

  @Test
  void expiriesAreLookedUpInAClusterWhoseUpgradeIsNotFinished() {
    NodeSettings anyPort =
        NodeSettings.parse("quoin.listeners.main.endpoint = \"localhost:0\"", "test", Map.of());
    try (Node node = Node.builder().store(store).settings(anyPort).start();
        KvClient client = TestNodes.client(node)) {
      RemotePages pages =
          new RemotePages(
              "default",
              request -> {
                if (request instanceof Request.Scan scan && scan.withExpiries()) {
                  throw KvException.notApplied(ErrorCode.UNSUPPORTED, "finish the upgrade");
                }
                if (request instanceof Request.GetExpiry) {
                  keyspace.delete(utf8("b"));
                }
                return ForwardingStore.behind(client)
                    .submit(request, Duration.ofMinutes(1).toNanos(), Decoders.RESPONSE);
              });
      assertThat(new DumpReader(pages::plain, pages::withExpiries, KeyRange.all()).next())
          .containsExactly(
              new FileRecord(utf8("a"), utf8("1"), LATER), new FileRecord(utf8("c"), utf8("3")));
    }
  }

  @Test
  void dumpEndsBesideAWriterThatAppendsFasterThanItReads() {
    Bytes large = utf8("v".repeat(600_000));
    AtomicInteger events = new AtomicInteger(100);
    Runnable appendFour =
        () -> {
          for (int i = 0; i < 4; i++) {
            keyspace.put(utf8("event" + events.incrementAndGet()), large);
          }
        };
    appendFour.run();
    DumpReader dumped = new DumpReader(keyspace::scan, null, KeyRange.all());
    List<FileRecord> records = new ArrayList<>();

    for (List<FileRecord> page = dumped.next(); page != null; page = dumped.next()) {
      records.addAll(page);
      assertThat(records).hasSizeLessThan(20);
      appendFour.run();
    }

    assertThat(records).hasSize(7).last().extracting(FileRecord::key).isEqualTo(utf8("event104"));
  }

  @Test
  void dumpMissesNoRowThatIsRewrittenOrMovesWithinAnIndex() {
    Index<String, String> byState = Index.of("state", String.class, row -> row.substring(0, 1));
    Table<Long, String> rows =
        RecordStore.of(store, "shop").table("rows", Long.class, Codec.utf8(), byState);
    LongStream.range(0, 12).forEach(id -> rows.put(id, "a".repeat(300_000)));
    DumpReader dumped = new DumpReader(store.keyspace("shop")::scan, null, KeyRange.all());
    char state = 'a';

    for (List<FileRecord> page = dumped.next(); page != null; page = dumped.next()) {
      page.forEach(record -> store.keyspace("copy").put(record.key(), record.value()));
      String row = String.valueOf(++state).repeat(300_000);
      LongStream.range(0, 12).forEach(id -> rows.put(id, row));
    }

    assertThat(state).isGreaterThan('c');
    assertThat(
            RecordStore.of(store, "copy", "shop")
                .table("rows", Long.class, Codec.utf8())
                .byKey()
                .all()
                .stream())
        .hasSize(12);
  }
}
