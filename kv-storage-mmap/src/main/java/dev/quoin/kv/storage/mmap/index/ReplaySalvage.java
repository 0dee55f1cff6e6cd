package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.DamagedRecord;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.SalvagedFiles;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentScanner;
import dev.quoin.kv.storage.mmap.segment.SegmentSurvey;
import dev.quoin.kv.storage.mmap.segment.SegmentSurvey.Flaw;
import dev.quoin.kv.storage.mmap.segment.StoreSurvey;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Salvages a store without an index file, by replaying its intact records. A damaged record whose
 * key is known removes that key, unless a newer record exists. If its key is unknown, it may have
 * replaced or deleted any older entry, so those entries are stale.
 */
final class ReplaySalvage {
  private record Key(int table, Bytes key) {}

  /** The keys that a record with an intact header may have had. */
  private record KeyShape(int table, int length) {
    static KeyShape of(long shape) {
      return new KeyShape(RecordFormat.table(shape), RecordFormat.keyLength(shape));
    }
  }

  private final StoreSurvey survey;
  private final TableCatalog tables;
  private final RecoveredIndex index;
  private final Consumer<Damage> findings;

  /** For each key, its newest damaged record, as long as no intact record supersedes it. */
  private final Map<Key, Flaw> newest = new HashMap<>();

  private final Map<KeyShape, Long> staleBeforeByShape = new HashMap<>();
  private long staleBefore;

  ReplaySalvage(
      StoreSurvey survey, TableCatalog tables, RecoveredIndex index, Consumer<Damage> findings) {
    this.survey = survey;
    this.tables = tables;
    this.index = index;
    this.findings = findings;
    this.staleBefore = survey.isManifestLost() ? Long.MAX_VALUE : 0;
  }

  void run(FileStore files) throws IOException {
    for (Flaw flaw : survey.flaws()) {
      DamagedRecord record = flaw.record();
      if (record != null && record.key() != null) {
        newest.merge(
            new Key(record.table(), record.key()), flaw, (a, b) -> a.before() > b.before() ? a : b);
      }
    }
    replay(files);
    survey.flaws().forEach(flaw -> findings.accept(apply(flaw)));
  }

  private void replay(FileStore files) throws IOException {
    List<Segment> segments =
        survey.segments().stream()
            .map(each -> each.segment)
            .filter(segment -> segment.capacity() > 0)
            .toList();
    ReplayOrder order =
        new ReplayOrder(
            files,
            segments,
            index,
            Long.MAX_VALUE,
            output -> survey.at(output.address(0)).forEachRecord(record -> add(output, record)));
    for (SegmentSurvey each : survey.segments()) {
      if (!each.segment.header.ordered()) {
        each.forEachRecord(record -> {
          order.advanceTo(record.sequence());
          add(each.segment, record);
        });
      }
    }
    order.advanceTo(Long.MAX_VALUE);
    // A segment without a header was replayed first, so its tombstones may have come too early.
    for (SegmentSurvey each : survey.segments()) {
      if (SalvagedFiles.isLost(each.segment.header)) {
        each.forEachRecord(record -> {
          if (record.is(RecordFormat.TOMBSTONE)) {
            index.applyEarly(each.segment, record);
          }
        });
      }
    }
  }

  private void add(Segment segment, SegmentScanner record) {
    index.add(segment, record);
    if (!newest.isEmpty()) {
      Key key =
          new Key(
              RecordFormat.table(record.shape()),
              UnsafeBytes.wrap(
                  record.array(), record.keyAt(), RecordFormat.keyLength(record.shape())));
      Flaw flaw = newest.get(key);
      if (flaw != null && flaw.before() <= record.sequence()) {
        newest.remove(key);
      }
    }
  }

  /** Applies a flaw to the index, and returns what it means for the data. */
  private Damage apply(Flaw flaw) {
    DamagedRecord record = flaw.record();
    if (record == null) {
      staleBefore = Math.max(staleBefore, flaw.before());
      return Damage.lost(null, null, flaw.toString());
    }
    MmapTable table = tables.byId(record.table());
    if (table == null) {
      return Damage.harmless(flaw.toString()); // a control record, or one of a dropped table
    }
    Bytes key = record.key();
    boolean current = key != null && flaw.equals(newest.get(new Key(table.id, key)));
    if (key != null && current) {
      remove(table, key);
    }
    if (!record.certain()) {
      staleBeforeByShape.merge(KeyShape.of(record.shape()), flaw.before(), Math::max);
    } else if (!current || record.is(RecordFormat.TOMBSTONE)) {
      return Damage.harmless(flaw.toString());
    }
    return Damage.lost(
        table.name(),
        current ? key : null,
        flaw + (record.certain() ? "" : ", possibly in the key"));
  }

  private void remove(MmapTable table, Bytes key) {
    byte[] bytes = key.toByteArray();
    long hash = KeyHash.of(bytes, 0, bytes.length, survey.manifest().seed());
    long older = table.index.find(hash, bytes, 0, bytes.length);
    if (older != 0) {
      table.index.remove(hash, older);
    }
  }

  void reportStale(View view) {
    if (staleBefore == 0 && staleBeforeByShape.isEmpty()) {
      return;
    }
    for (MmapTable table : tables.all()) {
      TreeWalk walk = new TreeWalk(() -> view, table.id);
      walk.seek(null, 0, 0);
      for (long address = walk.next(); address != 0; address = walk.next()) {
        reportIfStale(table, survey.at(address).segment, Address.offset(address));
      }
    }
  }

  private void reportIfStale(MmapTable table, Segment segment, int offset) {
    KeyShape shape = KeyShape.of(segment.shapeAt(offset));
    if (segment.sequenceAt(offset)
        < Math.max(staleBefore, staleBeforeByShape.getOrDefault(shape, 0L))) {
      findings.accept(
          Damage.stale(
              table.name(),
              UnsafeBytes.wrap(segment.keyAt(offset)),
              "a lost write may have replaced or deleted this entry"));
    }
  }
}
