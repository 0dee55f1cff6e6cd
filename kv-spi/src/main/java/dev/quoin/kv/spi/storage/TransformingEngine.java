package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.internal.Internal;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A decorator that applies a {@link ValueTransform} to every value of an engine.
 *
 * <pre>{@code
 * StorageEngineFactory encrypted = factory.decorate(engine -> new TransformingEngine(engine, cipher));
 * }</pre>
 *
 * <p>It marks a new engine with an empty table. A store that is later opened without the decorator
 * then fails with {@code INVALID_ARGUMENT}, instead of taking its values for damage. So does one
 * that is opened with a wrong secret.
 *
 * <p>The log of a cluster node is no part of its engines, and holds values as the clients sent
 * them. Such a node refuses this decorator unless {@code quoin.cluster.accept-plain-log} is set.
 */
public final class TransformingEngine extends ForwardingStorageEngine {
  /**
   * The marking table. A table of this name that the caller creates, as a second decorator does, is
   * stored with one more underscore.
   */
  private static final String MARK = "quoin.transformed";

  /** A store's entry has at least this many bytes, with its key and header. */
  private static final int MIN_ENTRY_BYTES = 16;

  private final ValueTransform transform;

  /**
   * Decorates an engine that is empty, or that was written through this class.
   *
   * @throws KvException {@code INVALID_ARGUMENT} for any other engine
   */
  public TransformingEngine(StorageEngine engine, ValueTransform transform) {
    super(engine);
    this.transform = transform;

    Set<String> tables = engine.tableNames();
    if (tables.isEmpty() && !engine.isReadOnly()) {
      var _ = engine.table(MARK);
    } else if (!tables.isEmpty() && !tables.contains(MARK)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the store was written without this ValueTransform; open it without one, and copy its entries to a new store");
    }
  }

  /** Throws {@code INVALID_ARGUMENT} if an engine's values still need a transform to be read. */
  @Internal
  public static void checkDecoded(StorageEngine engine) {
    if (engine.tableNames().contains(MARK)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the values of this store are encrypted or otherwise transformed; open it with its ValueTransform, or have its application serve it and connect to that");
    }
  }

  /** Returns whether a read has failed in the transform, and not in the engine underneath. */
  @Internal
  public static boolean isUndecodable(KvException failure) {
    return failure instanceof UndecodableValueException;
  }

  @Override
  public Set<Capability> capabilities() {
    Set<Capability> all = EnumSet.of(Capability.TRANSFORMED_VALUES);
    all.addAll(delegate().capabilities());
    return Collections.unmodifiableSet(all);
  }

  @Override
  public EngineLimits limits() {
    EngineLimits own = delegate().limits();
    int overhead = transform.overheadBytes();
    if (overhead < 0 || overhead >= own.valueBytes()) {
      throw new IllegalArgumentException(
          "overheadBytes: %s (expected: 0 to %s)".formatted(overhead, own.valueBytes() - 1));
    }
    long batch =
        Math.max(
            EngineLimits.GUARANTEED_BATCH_BYTES,
            own.batchBytes() / (MIN_ENTRY_BYTES + overhead) * MIN_ENTRY_BYTES);
    return new EngineLimits(
        own.keyBytes(), (int) Math.min(batch, own.valueBytes() - overhead), batch);
  }

  @Override
  public Table table(String name) {
    return delegate().table(name.startsWith(MARK) ? name + "_" : name);
  }

  @Override
  public Set<String> tableNames() {
    Set<String> names = new TreeSet<>();
    for (String name : delegate().tableNames()) {
      if (!name.equals(MARK)) {
        names.add(name.startsWith(MARK) ? name.substring(0, name.length() - 1) : name);
      }
    }
    return Collections.unmodifiableSet(names);
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    delegate().put(table, key, encode(table, key, head, body), durability);
  }

  @Override
  public WriteBatch newBatch() {
    return new EncodingBatch(delegate().newBatch());
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    if (!(batch instanceof EncodingBatch encoding)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "the batch belongs to another engine");
    }
    limits().checkBatch(encoding.plainBytes);
    delegate().write(encoding.batch, durability);
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    return get(delegate(), table, key);
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    return scan(delegate(), table, range);
  }

  @Override
  public Snapshot snapshot() {
    return new DecodingSnapshot(delegate().snapshot());
  }

  @Override
  public <T> T readConsistently(Function<StorageReader, T> reads) {
    return delegate().readConsistently(reader -> reads.apply(new DecodingReader(reader)));
  }

  private @Nullable Bytes get(StorageReader reader, Table table, Bytes key) {
    Bytes stored = reader.get(table, key);
    return stored == null ? null : decode(table, key, stored);
  }

  private Cursor scan(StorageReader reader, Table table, ScanRange range) {
    Cursor cursor = reader.scan(table, range);
    return range.keysOnly() ? cursor : new DecodingCursor(table, cursor);
  }

  private Bytes encode(Table table, Bytes key, Bytes head, Bytes body) {
    limits().checkValue(head, body);
    try {
      return transform.encode(table.name(), key, head.concat(body));
    } catch (Exception e) {
      throw KvException.notApplied(
          ErrorCode.INTERNAL, "the ValueTransform cannot encode a value: " + e, e);
    }
  }

  private Bytes decode(Table table, Bytes key, Bytes stored) {
    try {
      return transform.decode(table.name(), key, stored);
    } catch (Exception e) {
      throw new UndecodableValueException(table, e);
    }
  }

  private static final class UndecodableValueException extends KvException {
    private static final long serialVersionUID = 1;

    UndecodableValueException(Table table, Exception cause) {
      super(
          ErrorCode.DAMAGED,
          Outcome.NOT_APPLIED,
          "the ValueTransform cannot decode a value of table %s: %s".formatted(table.name(), cause),
          cause);
    }
  }

  private class DecodingReader implements StorageReader {
    private final StorageReader reader;

    DecodingReader(StorageReader reader) {
      this.reader = reader;
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return TransformingEngine.this.get(reader, table, key);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return TransformingEngine.this.scan(reader, table, range);
    }
  }

  private final class DecodingSnapshot extends DecodingReader implements Snapshot {
    private final Snapshot snapshot;

    DecodingSnapshot(Snapshot snapshot) {
      super(snapshot);
      this.snapshot = snapshot;
    }

    @Override
    public void markAsLongLived() {
      snapshot.markAsLongLived();
    }

    @Override
    public void close() {
      snapshot.close();
    }
  }

  private final class DecodingCursor implements Cursor {
    private final Table table;
    private final Cursor cursor;

    DecodingCursor(Table table, Cursor cursor) {
      this.table = table;
      this.cursor = cursor;
    }

    @Override
    public boolean next() {
      return cursor.next();
    }

    @Override
    public void expect(long entries) {
      cursor.expect(entries);
    }

    @Override
    public Bytes key() {
      return cursor.key();
    }

    @Override
    public Bytes value() {
      return decode(table, cursor.key(), cursor.value());
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  private final class EncodingBatch implements WriteBatch {
    final WriteBatch batch;

    /** The size of the keys and values as the caller has passed them. */
    long plainBytes;

    EncodingBatch(WriteBatch batch) {
      this.batch = batch;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body) {
      batch.put(table, key, encode(table, key, head, body));
      plainBytes += (long) key.length() + head.length() + body.length();
    }

    @Override
    public void delete(Table table, Bytes key) {
      batch.delete(table, key);
      plainBytes += key.length();
    }

    @Override
    public void markAsRestored() {
      batch.markAsRestored();
    }

    @Override
    public void markAsExpiryChange() {
      batch.markAsExpiryChange();
    }

    @Override
    public int count() {
      return batch.count();
    }

    @Override
    public long bytes() {
      return Math.max(plainBytes, batch.bytes());
    }

    @Override
    public void clear() {
      batch.clear();
      plainBytes = 0;
    }

    @Override
    public void close() {
      batch.close();
    }
  }
}
