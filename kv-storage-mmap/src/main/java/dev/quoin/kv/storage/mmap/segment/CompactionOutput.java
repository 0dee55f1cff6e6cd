package dev.quoin.kv.storage.mmap.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** The segments written by one compaction round. Disposable until the manifest lists them. */
public final class CompactionOutput {
  private static final int BUFFER = 128 << 10;

  private final SegmentFiles files;
  private final SegmentRoller roller;
  private final int segmentBytes;
  private final long birthSequence;
  private final CRC32C crc = new CRC32C();
  private final List<Segment> segments = new ArrayList<>();
  private ByteBuffer buffer = ByteBuffer.allocate(BUFFER);
  private int end;
  private long written;

  public CompactionOutput(
      SegmentFiles files, SegmentRoller roller, int segmentBytes, long birthSequence) {
    this.files = files;
    this.roller = roller;
    this.segmentBytes = segmentBytes;
    this.birthSequence = birthSequence;
  }

  /** Appends a copy of a record, keeping its sequence number and clearing its batch flags. */
  public void append(byte[] record) throws IOException {
    int size = RecordFormat.align(record.length);
    if (segments.isEmpty() || last().capacity() - end - buffer.position() < size) {
      begin(SegmentHeader.BYTES + size);
    }
    if (size > buffer.remaining()) {
      flush();
      if (size > buffer.capacity()) {
        buffer = ByteBuffer.allocate(size);
      }
    }
    int at = buffer.position();
    buffer.putLong(at + size - Long.BYTES, 0);
    buffer.put(at, record);
    int flags = RecordFormat.flags(record, 0) & RecordFormat.TOMBSTONE;
    RecordFormat.finish(buffer, at, RecordFormat.sequence(record, 0), flags, last().salt, crc);
    buffer.clear().position(at + size);
    last().observeSequence(RecordFormat.sequence(record, 0));
    if (flags != 0) {
      last().addTombstone(size);
    }
    written += size;
  }

  private void begin(int needed) throws IOException {
    finish();
    SegmentHeader header = new SegmentHeader(roller.nextId(), true, birthSequence);
    segments.add(files.create(header, Math.max(segmentBytes, needed), /* mayReuse= */ true));
    end = SegmentHeader.BYTES;
  }

  private Segment last() {
    return segments.getLast();
  }

  private void flush() throws IOException {
    int length = buffer.position();
    if (length > 0) {
      last().write(buffer.flip(), end);
      end += length;
      buffer.clear();
    }
  }

  /** Truncates the last segment to its content, syncs it and closes its file. */
  public void finish() throws IOException {
    if (!segments.isEmpty()) {
      flush();
      last().limitTo(end);
      last().cut();
      last().closeFile();
    }
  }

  public List<Segment> segments() {
    return segments;
  }

  public long written() {
    return written;
  }

  public void discard() throws IOException {
    for (Segment segment : segments) {
      files.delete(segment);
    }
  }
}
