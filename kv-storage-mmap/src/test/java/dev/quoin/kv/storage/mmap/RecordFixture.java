package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.index.Keys;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.segment.DamageReports;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.SpareSegments;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.io.IOException;

/** An in-memory segment that holds the records for the index tests. */
final class RecordFixture {
  static final long SEED = 42;

  final SegmentSet segments = new SegmentSet();
  final MmapTable table = new MmapTable(this, 1, "t", segments, SEED);
  private final Segment segment;
  private int end = SegmentHeader.BYTES;
  private long sequence;

  RecordFixture(int capacity) throws IOException {
    CrashableFiles files = new CrashableFiles();
    files.createDirectories(EngineFixture.HOME);
    SegmentFiles segmentFiles =
        new SegmentFiles(
            files,
            EngineFixture.HOME,
            new DamageReports(StorageListener.NONE),
            new SpareSegments(
                new CloseGate("test segments"), new OpenViews(), Platform.system().clock()),
            true);
    segment = segmentFiles.create(new SegmentHeader(1, false, 0), capacity, /* mayReuse= */ false);
    segments.add(segment);
  }

  /** Writes a record and returns its address. */
  long write(Bytes key, boolean tombstone) throws IOException {
    RecordBuffer buffer = new RecordBuffer(64);
    buffer.add(table, key, Bytes.EMPTY, Bytes.EMPTY, tombstone);
    buffer.finish(0, ++sequence, segment.salt);
    int at = end;
    segment.write(buffer.finished(), at);
    end += buffer.length();
    return segment.address(at);
  }

  Segment segment() {
    return segment;
  }

  Keys keys() {
    return new Keys(segments.array());
  }

  static long hash(Bytes key) {
    return KeyHash.of(UnsafeBytes.array(key), UnsafeBytes.offset(key), key.length(), SEED);
  }

  long find(Bytes key) {
    return table.index.findChecked(
        hash(key), UnsafeBytes.array(key), UnsafeBytes.offset(key), key.length());
  }
}
