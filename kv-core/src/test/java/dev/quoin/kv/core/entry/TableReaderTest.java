package dev.quoin.kv.core.entry;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.TableReader.Unreadable;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TableReaderTest {
  private final StorageEngine engine =
      ReferenceEngine.open(
          Path.of("/engine"),
          Platform.system().withFiles(new CrashableFiles()),
          StorageListener.NONE);
  private final Table table = engine.table("d1");
  private final List<Unreadable> reported = new ArrayList<>();
  private final List<Bytes> read = new ArrayList<>();

  @BeforeEach
  void fill() {
    for (Bytes key : keys(0, 100)) {
      Bytes header = new ValueHeader(1, 0, 0, ValueHeader.NEVER).encode(key, utf8("value"));
      engine.put(table, key, header.concat(utf8("value")), Durability.BUFFERED);
    }
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private static Bytes key(int number) {
    return utf8("key-%02d".formatted(number));
  }

  private static List<Bytes> keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(TableReaderTest::key).toList();
  }

  private void readAll(TableReader reader) {
    assertThat(reader.read(table, null, row -> read.add(row.key()))).isNull();
  }

  /** Returns a view in which a cursor fails when it reaches one of these ranges. */
  private StorageReader withBadBlocks(KeyRange... blocks) {
    return new EngineDecorator(engine) {
      @Override
      public Cursor scan(Table scanned, ScanRange range) {
        Cursor real = super.scan(scanned, range);
        return new Cursor() {
          @Override
          public boolean next() {
            boolean found = real.next();
            if (found && Stream.of(blocks).anyMatch(block -> block.contains(real.key()))) {
              throw KvException.notApplied(ErrorCode.DAMAGED, "bad block");
            }
            return found;
          }

          @Override
          public Bytes key() {
            return real.key();
          }

          @Override
          public Bytes value() {
            return real.value();
          }

          @Override
          public void close() {
            real.close();
          }
        };
      }
    };
  }

  @Test
  void pageEndsAtTheRowThatItRejectsAndTheNextBeginsThere() {
    TableReader reader = TableReader.of(engine);

    Bytes next = reader.read(table, null, row -> read.size() < 30 && read.add(row.key()));

    assertThat(next).isEqualTo(key(30));
    assertThat(reader.read(table, next, row -> read.add(row.key()))).isNull();
    assertThat(read).isEqualTo(keys(0, 100));
  }

  @Test
  void damagedValueFailsTheReadAfterTheRowsBeforeIt() {
    engine.put(table, key(40), utf8("noise"), Durability.BUFFERED);

    assertThatThrownBy(() -> readAll(TableReader.of(engine)))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED));
    assertThat(read).isEqualTo(keys(0, 40));
  }

  @Test
  void damagedValueIsReportedWithItsKeyAndSkipped() {
    engine.put(table, key(40), utf8("noise"), Durability.BUFFERED);

    readAll(TableReader.of(engine).reporting(reported::add));

    assertThat(reported).extracting(Unreadable::key).containsExactly(key(40));
    assertThat(read).hasSize(99).doesNotContain(key(40));
  }

  @Test
  void unreadableBlocksAreReportedAsRangesAndCostNoOtherRow() {
    StorageReader damaged = withBadBlocks(KeyRange.of(key(17), key(42)), KeyRange.atLeast(key(95)));

    readAll(TableReader.of(engine, damaged).reporting(reported::add));

    assertThat(read).isEqualTo(Stream.concat(keys(0, 17).stream(), keys(42, 95).stream()).toList());
    assertThat(reported)
        .extracting(Unreadable::keys)
        .containsExactly(
            KeyRange.of(KeyRange.after(key(16)), key(42)),
            KeyRange.atLeast(KeyRange.after(key(94))));
  }

  @Test
  void unreadableFirstBlockCostsNoOtherRow() {
    readAll(
        TableReader.of(engine, withBadBlocks(KeyRange.lessThan(key(3)))).reporting(reported::add));

    assertThat(read).isEqualTo(keys(3, 100));
    assertThat(reported).extracting(Unreadable::keys).containsExactly(KeyRange.lessThan(key(3)));
  }
}
