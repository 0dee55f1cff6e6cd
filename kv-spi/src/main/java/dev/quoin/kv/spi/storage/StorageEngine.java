package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A local storage engine: sorted tables of byte strings in a directory that one process has open.
 *
 * <p>All methods are thread-safe. A write is visible to every read that starts after the write
 * returns. A concurrent read sees either all or none of a batch. After {@link #close}, every call
 * on the engine, its snapshots and its cursors fails with {@code CLOSED}. A call that races with
 * closing either succeeds or fails with {@code CLOSED}, and must never access freed memory. Only
 * {@link #name}, {@link #limits} and {@link #capabilities} may still answer.
 *
 * <p><b>Reads never go back.</b> A write takes effect at one moment for every kind of read. Once a
 * get, cursor, snapshot or {@link #readConsistently} has seen it, so does each that starts later,
 * in any thread, even if the write has not returned yet.
 *
 * <p><b>Keys</b> sort as {@link Bytes#compareTo} does. Every read and write of an empty key is
 * rejected with {@code INVALID_ARGUMENT}. An empty value is allowed. A get or delete of a key over
 * the {@linkplain #limits limit} either treats it as absent or fails with {@code TOO_LARGE}.
 *
 * <p><b>Interrupts</b> are ignored: every call, including opening and closing, completes as it
 * would otherwise and leaves the thread's interrupt status set. A {@code FileChannel} closes itself
 * on an interrupt, whereas the files of {@link dev.quoin.kv.spi.runtime.FileStore} do not.
 *
 * <p><b>Crashes.</b> After a crash at any moment, also during opening, the engine opens with every
 * write that its {@link Durability} protects, with all or none of each batch, and without reporting
 * damage. A {@code BUFFERED} write survives a power loss only with all {@code BUFFERED} and {@code
 * SYNC} writes that had returned before it began.
 *
 * <p><b>Resources.</b> Memory, threads and disk space follow the live data, not the number of past
 * operations or reopens. At least 150 cursors and snapshots can be open at once. Background work
 * resumes after an {@link Error}, such as an {@link OutOfMemoryError} that the application causes.
 *
 * <p><b>Errors.</b> Failed operations throw {@link dev.quoin.kv.KvException} with a message.
 * Invalid arguments, exceeded limits and {@code CLOSED} have the outcome {@code NOT_APPLIED}. A
 * write that hits an I/O error is {@code IN_DOUBT}, unless the engine knows that it had no effect.
 * After a failed sync, the state of the operating system's cache is unknown, so every later write
 * must fail with {@code IO_ERROR} until the engine is reopened. A failed sync must never be
 * retried, even if the waiting thread was interrupted. The engine reports it once to {@link
 * dev.quoin.kv.spi.event.StorageListener#deviceFailed}, with the directory as it was passed in. A
 * healthy engine reports no failure or damage to its listener.
 *
 * <p><b>A full disk</b> is not a permanent failure. Writes fail with {@code NO_SPACE} while the
 * disk is full and succeed again within seconds after space is freed, without reopening the engine
 * and without a {@link dev.quoin.kv.spi.event.StorageListener#deviceFailed} event. The engine
 * reserves space so that reads, deletes of keys and tables, closing, and opening an existing
 * directory always work.
 *
 * <p><b>Cleanup.</b> An engine that reclaims space in the background must also do a bounded share
 * on opening or closing, and before it rejects a write. A process may end before any background
 * task runs.
 *
 * <p><b>Ownership.</b> {@link Bytes} are immutable, so an engine may keep the ones that it
 * receives. The ones that it returns must be on the heap and stay valid after it is closed.
 */
public interface StorageEngine extends StorageReader, AutoCloseable {
  /** Returns the name of this engine type, as given to {@code --engine}. */
  String name();

  /**
   * Returns the named table, creating it durably if it does not exist.
   *
   * @param name 1 to 64 characters from {@code A-Z a-z 0-9 . _ -}. Case matters, and {@code ..} is
   *     valid, so a name is not safe as a file name.
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if the name is invalid
   */
  Table table(String name);

  /** Returns the names of all tables, in sorted order. */
  Set<String> tableNames();

  /**
   * Durably deletes a table and all its entries. Existing snapshots and cursors either still see
   * all of it or fail with {@code NOT_FOUND}. A table created later with the same name starts
   * empty.
   */
  void dropTable(Table table);

  /**
   * Allows writes to a table even when the disk is full, until the engine is closed. Use this for
   * small tables of metadata that the store needs in order to operate. Such writes use the space
   * reserved for deletes, whether they are alone or in a batch with deletes.
   */
  default void keepRoomFor(Table table) {}

  /**
   * Declares, until the engine is closed, that its writes are already committed to a replication
   * log. The engine then need not sync them in the background, and must not reject them merely to
   * keep disk space in reserve or to stay within a memory limit. The cluster enforces those limits
   * before it commits a write; see {@link #indexMemory}. Nor may a setting limit it to fewer than
   * {@link EngineLimits#GUARANTEED_TABLES} tables.
   */
  default void markAsReplica() {}

  /**
   * Returns whether the engine was opened read-only. It then changes no file, and every call that
   * would write, including {@link #table} for a new name, fails with {@code UNSUPPORTED}.
   */
  default boolean isReadOnly() {
    return false;
  }

  /**
   * Returns the directory that the engine has open, if it has one. A node that serves an embedded
   * store records its address there. This may still answer after {@link #close}.
   */
  default Optional<Path> dataDirectory() {
    return Optional.empty();
  }

  /**
   * Returns the failure that the engine has reported to {@link
   * dev.quoin.kv.spi.event.StorageListener#deviceFailed}, if any. A node that serves an embedded
   * store cannot add a listener to its open engine, and calls this once a second instead. This must
   * not block, and must not fail after {@link #close}.
   */
  default Optional<KvException> deviceFailure() {
    return Optional.empty();
  }

  /** Returns a new, empty batch for this engine. The caller must close it. */
  WriteBatch newBatch();

  /**
   * Atomically applies a batch, blocking until it has the given durability. The batch is not
   * modified, and may be extended or applied again. No other thread may use it during this call.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if the batch belongs to another
   *     engine, {@code NOT_FOUND} if one of its tables was dropped, {@code CLOSED} if the batch or
   *     the engine is closed, {@code TOO_LARGE}, {@code NO_SPACE} or {@code IO_ERROR}
   */
  void write(WriteBatch batch, Durability durability);

  /** Writes one value. This is equivalent to a batch of one put, without the cost of a batch. */
  default void put(Table table, Bytes key, Bytes value, Durability durability) {
    put(table, key, Bytes.EMPTY, value, durability);
  }

  /** Writes one value that consists of {@code head} followed by {@code body}. */
  void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability);

  /** Deletes a key if it exists. */
  void delete(Table table, Bytes key, Durability durability);

  /** Blocks until everything written before this call is durable. */
  void sync();

  /** Returns a snapshot of all tables. The caller must close it. */
  Snapshot snapshot();

  /**
   * Runs reads that all see the engine at one moment during this call, and returns their result. By
   * default, they read from a {@link #snapshot}. An engine whose snapshots are costly may read
   * without one, and start over if a write interferes.
   *
   * @param reads runs in the calling thread, possibly more than once. It must close its cursors,
   *     must not keep the reader, and must let every exception other than {@link
   *     dev.quoin.kv.KvException} pass. Each run sees a moment that is not later than its own start
   */
  default <T> T readConsistently(Function<StorageReader, T> reads) {
    try (Snapshot snapshot = snapshot()) {
      return reads.apply(snapshot);
    }
  }

  /**
   * Durably writes a consistent copy of all tables to a new directory, which an engine of the same
   * type can open. The copy reflects some moment during this call, and reads and writes continue
   * meanwhile. Neither engine sees the later writes of the other. Most of the data is hard-linked
   * if the engine has {@link Capability#LINKED_CHECKPOINT}, and otherwise the data is copied. After
   * a failure other than {@code INVALID_ARGUMENT}, the caller must delete the target.
   *
   * @param target a directory that does not exist yet, in a parent that does
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if the target exists, even as an
   *     empty directory; that code or {@code IO_ERROR} if its parent does not. Both are {@code
   *     NOT_APPLIED}, and change no file.
   */
  void checkpoint(Path target);

  /**
   * Runs a full compaction, which discards garbage and rewrites records in key order. Blocks until
   * no worthwhile work remains. Reads and writes continue meanwhile.
   */
  void compact();

  /**
   * Reads all of the engine's data on disk and verifies every checksum.
   *
   * @throws dev.quoin.kv.KvException {@code DAMAGED}, with the location of the first corruption
   */
  void verify();

  /** Returns the maximum key, value and batch sizes, which depend only on the settings. */
  EngineLimits limits();

  /** Returns the optional capabilities of this engine, which depend only on the settings. */
  Set<Capability> capabilities();

  /** Returns current statistics. This must be cheap enough to call once a second. */
  EngineStatistics statistics();

  /**
   * Returns the heap that grows with the number of keys. A cluster node adds up that of its
   * replicas, and rejects new keys when the sum fills its budget. This must not block, and must not
   * fail after {@link #close}.
   */
  default IndexMemory indexMemory() {
    return IndexMemory.NONE;
  }

  /**
   * Rejects new calls, waits for calls in progress, makes all writes durable and unlocks the
   * directory. The sync may be skipped if all writes used {@link Durability#NONE}. Releases all
   * files, without waiting for open snapshots, cursors or batches. Idempotent.
   *
   * @throws dev.quoin.kv.KvException with the outcome {@code IN_DOUBT} if writes may not be
   *     durable; the directory is unlocked nevertheless
   */
  @Override
  void close();
}
