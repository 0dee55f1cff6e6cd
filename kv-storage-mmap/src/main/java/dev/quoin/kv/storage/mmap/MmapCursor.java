package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.storage.mmap.index.Keys;
import dev.quoin.kv.storage.mmap.index.Merger;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.index.OverlayWalk;
import dev.quoin.kv.storage.mmap.index.TreeWalk;
import dev.quoin.kv.storage.mmap.index.View;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.ColdReads;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the tree of one table. It touches the headers of several records before copying the
 * first, so that the cache misses of scattered records overlap.
 */
final class MmapCursor implements Cursor {
  private static final int PREFETCH = 32;
  private static final int FIRST_PREFETCH = 2;

  /** Records that begin within this distance of each other are fetched in one read. */
  private static final int ADJACENT_BYTES = 16 << 10;

  /** The entries after which a scan is long enough to use a window of each sorted segment. */
  private static final int SHORT_SCAN = 128;

  /** So many adjacent records suggest that the following ones are adjacent too. */
  private static final int LONG_RUN = 8;

  private final Keys keys;
  private final ColdReads cold;
  private final MmapTable table;
  private final OpenViews.Lease lease;
  private final ScanRange range;
  private final CloseGate gate;
  private final Supplier<View> view;
  private final Runnable onClose;
  private final DisorderCounter disorder;
  private final Merger merger;
  private final TreeWalk walk;
  private final @Nullable OverlayWalk overlay;
  private final long[] addresses = new long[PREFETCH];
  private int ready;
  private int used;
  private boolean ended;
  private byte @Nullable [] record;
  private long touched;
  private boolean sawUnordered;
  private long passed;

  /** Whether the current addresses have been fetched, apart from large values. */
  private boolean areFetched;

  /**
   * Opens a cursor, or ends the lease if that fails. {@code view} throws once the view has ended.
   */
  static MmapCursor open(
      Supplier<View> view,
      Runnable onClose,
      OpenViews.Lease lease,
      MmapTable table,
      ScanRange range,
      EngineParts parts) {
    boolean opened = false;
    try {
      MmapCursor cursor = new MmapCursor(view, onClose, lease, table, range, parts);
      MapFaults.surface(); // the seek may have compared unreadable keys
      opened = true;
      return cursor;
    } catch (InternalError e) {
      throw MapFaults.unreadable("table " + table, Outcome.NOT_APPLIED, e);
    } finally {
      if (!opened) {
        lease.end();
      }
    }
  }

  private MmapCursor(
      Supplier<View> view,
      Runnable onClose,
      OpenViews.Lease lease,
      MmapTable table,
      ScanRange range,
      EngineParts parts) {
    this.keys = view.get().keys();
    this.cold = parts.files().coldReads();
    this.table = table;
    this.lease = lease;
    this.range = range;
    this.gate = parts.gate();
    this.view = view;
    this.merger = parts.merger();
    this.onClose = onClose;
    this.disorder = parts.disorder();
    this.walk = new TreeWalk(view, table.id);
    this.ended = range.keys().isEmpty();
    Bytes bound = range.reverse() ? range.keys().to() : range.keys().from();
    if (bound != null) {
      int from = UnsafeBytes.offset(bound);
      walk.seek(UnsafeBytes.array(bound), from, from + bound.length());
      long skipped =
          walk.tiedNeighbour(
              range.reverse(), UnsafeBytes.array(bound), from, from + bound.length());
      if (skipped != 0) {
        keys.segment(skipped).fetch(Address.offset(skipped), false);
        readKey(skipped);
      }
    } else if (range.reverse()) {
      walk.seekEnd();
    } else {
      walk.seek(null, 0, 0);
    }
    this.overlay = OverlayWalk.of(view, table.id, range, walk);
  }

  @Override
  public boolean next() {
    int ticket = gate.enter();
    try {
      var _ = view.get();
      if (lease.hasEnded()) {
        throw KvException.notApplied(ErrorCode.CLOSED, "cursor is closed");
      }
      return step();
    } catch (InternalError e) {
      throw MapFaults.unreadable("the table", Outcome.NOT_APPLIED, e);
    } finally {
      gate.leave(ticket);
    }
  }

  private boolean step() {
    record = null;
    if (ended || (used == ready && !fill())) {
      ended = true;
      return false;
    }
    long address = addresses[used++];
    byte[] next = read(address);
    if (isBeyond(Reader.key(next))) {
      ended = true;
      return false;
    }
    record = next;
    return true;
  }

  private byte[] read(long address) {
    Segment segment = keys.segment(address);
    int offset = Address.offset(address);
    if (range.keysOnly()) {
      return readKey(address);
    }
    if (areFetched
        ? isScattered(segment) && RecordFormat.length(segment.shapeAt(offset)) > ADJACENT_BYTES
        : !segment.header.ordered()) {
      segment.fetch(offset, true);
    }
    return segment.read(offset);
  }

  /**
   * Reads at least the header and the key of a record, and verifies both. A key shares its checksum
   * with the value, so if that is large or damaged, the hash index vouches for the key.
   */
  private byte[] readKey(long address) {
    Segment segment = keys.segment(address);
    int offset = Address.offset(address);
    byte[] whole = segment.isSmall(offset) ? segment.readIfIntact(offset) : null;
    if (whole != null) {
      return whole;
    }
    byte[] start = segment.readKey(offset);
    if (table.index.confirms(
        address, start, RecordFormat.HEADER, start.length - RecordFormat.HEADER)) {
      return start;
    }
    if (isScattered(segment)) {
      segment.fetch(offset, true);
    }
    return segment.read(offset);
  }

  private boolean isBeyond(Bytes key) {
    Bytes last = range.reverse() ? range.keys().from() : range.keys().to();
    return last != null && (range.reverse() ? key.compareTo(last) < 0 : key.compareTo(last) >= 0);
  }

  private boolean fill() {
    // Start small, because a short scan needs only a few records.
    int wanted = Math.min(PREFETCH, Math.max(FIRST_PREFETCH, 2 * ready));
    passed += ready;
    ready = 0;
    used = 0;
    int unordered = 0;
    while (ready < wanted) {
      long address =
          overlay != null ? overlay.next() : range.reverse() ? walk.previous() : walk.next();
      if (address == 0) {
        break;
      }
      addresses[ready++] = address;
    }
    areFetched = cold.isChecking();
    if (areFetched) {
      fetchInRuns();
    }
    for (int i = 0; i < ready; i++) {
      Segment segment = keys.segment(addresses[i]);
      int offset = Address.offset(addresses[i]);
      if (!areFetched && (!segment.header.ordered() || (passed == 0 && i == 0))) {
        segment.fetch(offset, false);
      }
      unordered += segment.header.ordered() ? 0 : 1;
      touched += segment.shapeAt(offset);
    }
    MapFaults.surface(); // fail here, not later in the caller's code
    disorder.add(unordered);
    sawUnordered |= unordered > 0;
    return ready > 0;
  }

  /**
   * Returns whether a window around a record would be wasted. Sorted segments overlap, so a short
   * scan takes only a few records from each.
   */
  private boolean isScattered(Segment segment) {
    return !segment.header.ordered() || (passed < SHORT_SCAN && !cold.fits());
  }

  private void fetchInRuns() {
    for (int i = 0; i < ready; ) {
      int begin = i;
      long first = addresses[i];
      long last = first;
      for (i++; i < ready && areAdjacent(addresses[i - 1], addresses[i]); i++) {
        first = Math.min(first, addresses[i]);
        last = Math.max(last, addresses[i]);
      }
      Segment segment = keys.segment(first);
      // The kernel reads ahead of consecutive reads, but backwards only around a page fault.
      boolean movesBack = passed >= SHORT_SCAN && i - begin >= LONG_RUN && addresses[begin] > first;
      if (isScattered(segment) && !movesBack) {
        segment.fetch(
            Address.offset(first),
            Address.offset(last),
            range.keysOnly() ? Segment.SMALL_RECORD_BYTES : ADJACENT_BYTES);
      }
    }
  }

  private static boolean areAdjacent(long one, long other) {
    return Address.slot(one) == Address.slot(other)
        && Math.abs(Address.offset(one) - Address.offset(other)) <= ADJACENT_BYTES;
  }

  @Override
  public Bytes key() {
    return Reader.key(current());
  }

  @Override
  public Bytes value() {
    byte[] now = current();
    if (range.keysOnly()) {
      return Bytes.EMPTY;
    }
    long shape = RecordFormat.shape(now, 0);
    return UnsafeBytes.wrap(
        now, RecordFormat.HEADER + RecordFormat.keyLength(shape), RecordFormat.valueLength(shape));
  }

  private byte[] current() {
    byte[] now = record;
    if (now == null) {
      throw new IllegalStateException(
          "the cursor has no current entry; next() was not called or returned false");
    }
    return now;
  }

  /** Returns the sum of the prefetched headers, which keeps the JIT from eliminating the reads. */
  long touched() {
    return touched;
  }

  @Override
  public void close() {
    if (lease.end()) {
      onClose.run();
      merger.passed(overlay == null ? 0 : overlay.passed());
      if (sawUnordered) {
        disorder.maybeNotify();
      }
    }
  }
}
