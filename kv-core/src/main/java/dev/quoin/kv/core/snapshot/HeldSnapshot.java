package dev.quoin.kv.core.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A snapshot of one engine, from which a client may read some ranges. Thread-safe. */
public final class HeldSnapshot implements AutoCloseable {
  /** The approximate size of the objects of a part, without its keys. */
  private static final int PART_BYTES = 150;

  private final StorageEngine engine;
  private final Snapshot snapshot;
  private final List<SnapshotQuery.Part> parts;
  private final Map<Integer, KeyspaceReader> readers = new HashMap<>();
  private final long rangeBytes;
  private final long time;
  private final long sourceTime;
  private final boolean hasExpiring;

  /**
   * Takes a snapshot. The caller must keep writers out of its ranges meanwhile.
   *
   * @param current returns the reader of a keyspace, or null if it was never written
   * @param clock returns the hybrid time
   */
  public HeldSnapshot(
      StorageEngine engine,
      List<SnapshotQuery.Part> parts,
      IntFunction<@Nullable KeyspaceReader> current,
      boolean hasExpiring,
      LongSupplier clock) {
    this(engine, parts, current, hasExpiring, state -> clock.getAsLong(), Long.MAX_VALUE);
  }

  /**
   * Takes a snapshot that can be read as of any time since its ranges were locked.
   *
   * @param clock returns the hybrid time of the state that was taken
   */
  public HeldSnapshot(
      StorageEngine engine,
      List<SnapshotQuery.Part> parts,
      IntFunction<@Nullable KeyspaceReader> current,
      boolean hasExpiring,
      ToLongFunction<StorageReader> clock,
      long lockedAt) {
    for (SnapshotQuery.Part part : parts) {
      readers.computeIfAbsent(part.keyspace(), current::apply);
    }
    this.engine = engine;
    this.parts = parts.stream().map(HeldSnapshot::copy).toList();
    this.rangeBytes = parts.stream().mapToLong(part -> bytes(part.range())).sum();
    this.hasExpiring = hasExpiring;
    this.snapshot = engine.snapshot();
    snapshot.markAsLongLived();
    try {
      this.sourceTime = clock.applyAsLong(snapshot);
    } catch (RuntimeException | Error e) {
      snapshot.close();
      throw e;
    }
    this.time = Math.min(lockedAt, sourceTime);
  }

  /** The keys may be views of a whole request. */
  private static SnapshotQuery.Part copy(SnapshotQuery.Part part) {
    KeyRange range = part.range();
    return new SnapshotQuery.Part(
        part.keyspace(), new KeyRange(copy(range.from()), copy(range.to())));
  }

  private static @Nullable Bytes copy(@Nullable Bytes key) {
    return key == null ? null : Bytes.copyOf(key.asByteBuffer());
  }

  private static long bytes(KeyRange range) {
    return (long) PART_BYTES
        + (range.from() == null ? 0 : range.from().length())
        + (range.to() == null ? 0 : range.to().length());
  }

  /** Returns the memory that the list of readable ranges takes. */
  long rangeBytes() {
    return rangeBytes;
  }

  public StorageReader state() {
    return snapshot;
  }

  StorageEngine engine() {
    return engine;
  }

  /** Returns the earliest hybrid time as of which the snapshot can be read. */
  public long time() {
    return time;
  }

  public Response read(Query query, long now, Runnable checkDeadline) {
    if (now < time) {
      // The client's snapshot has ended, and a late copy of its request has taken this one.
      throw HeldSnapshots.gone();
    }
    List<Bytes> keys = query.keys();
    if (keys == null
        ? !covers(query.keyspace(), query.range())
        : !keys.stream().allMatch(key -> covers(query.keyspace(), KeyRange.single(key)))) {
      throw outside();
    }
    KeyspaceReader reader = readers.get(query.keyspace());
    Response response =
        query.execute(
            reader == null ? null : reader.in(snapshot, sourceTime),
            hasExpiring ? now : KeyspaceReader.NOTHING_EXPIRES,
            checkDeadline);
    if (reader != null) {
      TableReader.checkNotDropped(engine, reader.table());
    }
    return response;
  }

  /** Returns the failure of a read whose keys were not locked, and so may be inconsistent. */
  public static KvException outside() {
    return KvException.notApplied(
        ErrorCode.FORBIDDEN,
        "the snapshot has only the keys that were requested and readable when it was taken; take a new one");
  }

  private boolean covers(int keyspace, KeyRange range) {
    return range.isEmpty()
        || parts.stream()
            .anyMatch(part -> part.keyspace() == keyspace && encloses(part.range(), range));
  }

  private static boolean encloses(KeyRange outer, KeyRange inner) {
    return (outer.from() == null
            || (inner.from() != null && inner.from().compareTo(outer.from()) >= 0))
        && (outer.to() == null || (inner.to() != null && inner.to().compareTo(outer.to()) <= 0));
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
