package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The intact and the damaged parts of one segment. After damage, the survey resumes at the next
 * record that has valid checksums.
 *
 * <p>A survey has two states. The constructor reads the file, after which only {@link #hasWrites},
 * {@link #hasEndRecord}, {@link #isWithinManifest}, {@link #tables} and {@link #firstSequence} are
 * final. The file alone cannot show where its records should end, so the caller then declares that:
 * with {@link #endAt} if the manifest has the length, with {@link #endAsFull} if the log continued
 * in another segment, or with {@link #endAsTail} if the log ends here. Only then are the end, the
 * flaws and the records valid.
 */
public final class SegmentSurvey {
  private static final int CONTROL = RecordFormat.WATERMARK | RecordFormat.END;

  /**
   * The damaged bytes in [from, to).
   *
   * @param record the one record that they held, or null if their content is unknown
   * @param before an upper bound, exclusive, on the sequence numbers that they held
   */
  public record Flaw(
      Segment segment, int from, int to, @Nullable DamagedRecord record, long before) {
    @Override
    public String toString() {
      if (segment.capacity() == 0) {
        return segment.path + " is missing or empty";
      }
      return segment.path
          + " at offset "
          + from
          + (record != null
              ? ": record checksum mismatch"
              : ": up to " + (to - from) + " bytes of records are missing or corrupt");
    }
  }

  /** Receives a scanner that is positioned at a record. */
  public interface Visitor {
    void record(SegmentScanner record) throws IOException;
  }

  public final Segment segment;
  public final Manifest.SegmentEntry entry;
  private final FileStore files;
  private final TreeMap<Integer, Flaw> flaws = new TreeMap<>();
  private final Set<Integer> tables = new TreeSet<>();

  /** The end of the last record, intact or identified. */
  private int reached = SegmentHeader.BYTES;

  /** The end of the last write that is known to have been completed. */
  private int completed = SegmentHeader.BYTES;

  /** Whether the current batch has a hole, as a crash or a failed write can leave. */
  private boolean holed;

  private long firstSequence = Long.MAX_VALUE;
  private long lastSequence;
  private boolean ended;
  private boolean unreadable;
  private int written;
  private int end;

  /** Reads a segment. The caller must then set its end with {@link #endAt} or its variants. */
  public SegmentSurvey(FileStore files, Segment segment, Manifest.SegmentEntry entry)
      throws IOException {
    this.files = files;
    this.segment = segment;
    this.entry = entry;
    written =
        entry.sealed()
            ? Math.min(entry.length(), segment.capacity())
            : segment.lastWritten(SegmentHeader.BYTES) + 1;
    try (SalvageFile file = new SalvageFile(files, segment.path)) {
      read(file);
      unreadable = file.hasFailed();
    }
  }

  private void read(StorageFile file) throws IOException {
    SegmentScanner scanner = new SegmentScanner(file, segment.salt, reached, segment.capacity());
    int at = reached;
    while (!ended && (at < written || at == reached)) {
      scanner.seek(at);
      if (scanner.next()) {
        if (follows(scanner.sequence())) {
          add(at, scanner.sequence(), scanner.flags(), scanner.shape(), true);
        }
        at = scanner.end();
        continue;
      }
      DamagedRecord record =
          at == reached || scanner.hasValidHeader()
              ? DamagedRecord.at(file, at, segment.salt)
              : null;
      if (record != null && follows(record.sequence())) {
        add(at, record.sequence(), record.flags(), record.shape(), record.certain());
        flaws.put(at, new Flaw(segment, at, reached, record, record.sequence()));
        at = reached;
      } else {
        at += Long.BYTES;
      }
    }
  }

  /** Rejects what a failed write left behind in the log. */
  private boolean follows(long sequence) {
    return entry.sealed() || sequence > lastSequence;
  }

  private void add(int at, long sequence, int flags, long shape, boolean whole) {
    if (at > reached) {
      addGap(at, sequence);
      holed = true;
    }
    holed = !whole || (holed && (flags & RecordFormat.BATCHED) != 0);
    reached = at + RecordFormat.size(shape);
    firstSequence = Math.min(firstSequence, sequence);
    lastSequence = Math.max(lastSequence, sequence);
    ended = whole && (flags & RecordFormat.END) != 0;
    if ((flags & CONTROL) == 0) {
      tables.add(RecordFormat.table(shape));
    }
    if ((flags & RecordFormat.CONTINUES) == 0) {
      completed = holed ? completed : reached;
      holed = false;
    }
  }

  private void addGap(int to, long nextSequence) {
    SegmentHeader header = segment.header;
    long before =
        SalvagedFiles.isLost(header)
            ? Long.MAX_VALUE
            : header.ordered() ? header.birthSequence() + 1 : nextSequence;
    flaws.put(reached, new Flaw(segment, reached, to, null, before));
  }

  /**
   * Declares that the records extend to {@code offset}: missing ones are lost, and later ones are
   * ignored.
   */
  public void endAt(int offset) {
    end = offset;
    flaws.tailMap(offset).clear();
    if (reached < offset) {
      addGap(offset, Long.MAX_VALUE);
    }
  }

  /** Declares that all missing records had sequence numbers below {@code bound}. */
  void boundGaps(long bound) {
    flaws.replaceAll((from, flaw) ->
        flaw.record() == null && flaw.before() > bound
            ? new Flaw(segment, from, flaw.to(), null, bound)
            : flaw);
  }

  /** Returns the lowest sequence number found, or {@link Long#MAX_VALUE} if there is no record. */
  long firstSequence() {
    return firstSequence;
  }

  /** Declares that the log continued in another segment. */
  public void endAsFull() {
    endAt(ended ? reached : Math.max(reached, entry.capacity()));
  }

  /** Declares that the log ends in this segment, after its last complete write. */
  public void endAsTail() {
    boolean truncated = isShort() && segment.capacity() != completed;
    boolean obliterated = SalvagedFiles.isLost(segment.header) && !hasWrites();
    if (unreadable || truncated || obliterated) {
      endAsFull();
    } else {
      endAt(Math.max(completed, entry.length()));
    }
  }

  /** Returns whether the file has neither the length of an open segment nor of a closed one. */
  private boolean isShort() {
    return !ended && segment.capacity() < entry.capacity() && segment.capacity() != entry.length();
  }

  /** Returns whether the log may once have continued beyond the declared end. */
  public boolean isTorn() {
    return !ended && !entry.sealed() && (written > end || (isShort() && end == segment.capacity()));
  }

  public int end() {
    return end;
  }

  /** Returns whether all complete writes lie within the length that the manifest records. */
  public boolean isWithinManifest() {
    return !hasWrites() || completed <= entry.length();
  }

  public boolean hasWrites() {
    return completed > SegmentHeader.BYTES;
  }

  /** Returns whether the segment has the record that leads to the next one. */
  public boolean hasEndRecord() {
    return ended;
  }

  public Set<Integer> tables() {
    return tables;
  }

  public Collection<Flaw> flaws() {
    return flaws.values();
  }

  public @Nullable Flaw flawAt(int offset) {
    Map.Entry<Integer, Flaw> flaw = flaws.floorEntry(offset);
    return flaw != null && offset < flaw.getValue().to() ? flaw.getValue() : null;
  }

  /** Reads the intact puts and tombstones again, in file order. */
  public void forEachRecord(Visitor visitor) throws IOException {
    try (StorageFile file = new SalvageFile(files, segment.path)) {
      SegmentScanner scanner =
          new SegmentScanner(file, segment.salt, SegmentHeader.BYTES, segment.capacity());
      for (int at = SegmentHeader.BYTES; at < end; ) {
        Flaw flaw = flawAt(at);
        if (flaw != null) {
          at = flaw.to();
          continue;
        }
        scanner.seek(at);
        if (!scanner.next()) {
          throw new IOException(
              segment.path
                  + " at offset "
                  + at
                  + " was readable a moment ago; copy the store to a healthy disk");
        }
        if (!scanner.is(CONTROL)) {
          visitor.record(scanner);
        }
        at = scanner.end();
      }
    }
  }
}
