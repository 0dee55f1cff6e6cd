package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.index.TreeVersion;
import dev.quoin.kv.storage.mmap.index.View;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.Segment;
import org.jspecify.annotations.Nullable;

/** A snapshot backed by a pinned {@link View}, and a lease that keeps its files readable. */
final class MmapSnapshot implements Snapshot {
  private final TreeVersion version;
  private final OpenViews.Lease lease;
  private final EngineParts parts;
  private final ErrorCode ifEnded;

  MmapSnapshot(TreeVersion version, OpenViews.Lease lease, EngineParts parts, ErrorCode ifEnded) {
    this.ifEnded = ifEnded;
    this.version = version;
    this.lease = lease;
    this.parts = parts;
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    int ticket = parts.gate().enter();
    try {
      View view = view();
      MmapTable own = parts.tables().checked(table);
      Limits.ALL.checkKey(key);
      byte[] array = UnsafeBytes.array(key);
      int from = UnsafeBytes.offset(key);
      long address = view.find(own.id, array, from, from + key.length());
      if (address == 0) {
        MapFaults.surface(); // a failed read must not be reported as a missing key
        return null;
      }
      Segment segment = view.keys().segment(address);
      segment.fetch(Address.offset(address), true);
      return Reader.value(segment.read(Address.offset(address)));
    } catch (InternalError e) {
      throw MapFaults.unreadable("the snapshot", Outcome.NOT_APPLIED, e);
    } finally {
      parts.gate().leave(ticket);
    }
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    int ticket = parts.gate().enter();
    try {
      checkOpen();
      MmapTable own = parts.tables().checked(table);
      return MmapCursor.open(this::view, () -> {}, lease.share(), own, range, parts);
    } finally {
      parts.gate().leave(ticket);
    }
  }

  private View view() {
    checkOpen();
    return version.view(ifEnded);
  }

  private void checkOpen() {

    if (lease.hasEnded()) {
      throw KvException.notApplied(ErrorCode.CLOSED, "snapshot is closed");
    }
  }

  @Override
  public void markAsLongLived() {
    lease.markAsLongLived();
  }

  @Override
  public void close() {
    if (lease.end()) {
      version.release();
    }
  }
}
