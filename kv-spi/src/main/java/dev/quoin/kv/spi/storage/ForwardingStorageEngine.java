package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A base class for decorators, which forwards every call to another engine. That includes the
 * default methods, which the compiler does not ask for although a node depends on them.
 *
 * <p>Values are written through {@link #put(Table, Bytes, Bytes, Bytes, Durability)}, which the
 * shorter {@code put} calls, and through the batches of {@link #newBatch}. They are read through
 * {@link #get}, {@link #scan} and {@link #snapshot}. To change values, use {@link
 * TransformingEngine}, which covers all of those. {@link #readConsistently} is the one method that
 * is not forwarded: it reads through the decorator's own snapshot. A decorator that leaves reads
 * alone can forward it, which may be much faster.
 *
 * @see StorageEngineFactory#decorate
 */
public abstract class ForwardingStorageEngine implements StorageEngine {
  private final StorageEngine delegate;

  /** Creates a decorator of {@code delegate}, which it closes. */
  protected ForwardingStorageEngine(StorageEngine delegate) {
    this.delegate = Objects.requireNonNull(delegate, "delegate");
  }

  /** Returns the decorated engine. */
  protected final StorageEngine delegate() {
    return delegate;
  }

  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public Optional<Path> dataDirectory() {
    return delegate.dataDirectory();
  }

  @Override
  public Optional<KvException> deviceFailure() {
    return delegate.deviceFailure();
  }

  @Override
  public Table table(String name) {
    return delegate.table(name);
  }

  @Override
  public Set<String> tableNames() {
    return delegate.tableNames();
  }

  @Override
  public void dropTable(Table table) {
    delegate.dropTable(table);
  }

  @Override
  public void keepRoomFor(Table table) {
    delegate.keepRoomFor(table);
  }

  @Override
  public void markAsReplica() {
    delegate.markAsReplica();
  }

  @Override
  public boolean isReadOnly() {
    return delegate.isReadOnly();
  }

  @Override
  public WriteBatch newBatch() {
    return delegate.newBatch();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    delegate.write(batch, durability);
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    delegate.put(table, key, head, body, durability);
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    delegate.delete(table, key, durability);
  }

  @Override
  public void sync() {
    delegate.sync();
  }

  @Override
  public Snapshot snapshot() {
    return delegate.snapshot();
  }

  @Override
  public void checkpoint(Path target) {
    delegate.checkpoint(target);
  }

  @Override
  public void compact() {
    delegate.compact();
  }

  @Override
  public void verify() {
    delegate.verify();
  }

  @Override
  public EngineLimits limits() {
    return delegate.limits();
  }

  @Override
  public Set<Capability> capabilities() {
    return delegate.capabilities();
  }

  @Override
  public EngineStatistics statistics() {
    return delegate.statistics();
  }

  @Override
  public IndexMemory indexMemory() {
    return delegate.indexMemory();
  }

  @Override
  public void close() {
    delegate.close();
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    return delegate.get(table, key);
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    return delegate.scan(table, range);
  }
}
