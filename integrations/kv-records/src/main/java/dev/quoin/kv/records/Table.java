package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Rows by key, with indexes that every write keeps up to date. Obtain one from {@link
 * RecordStore#table}. Thread-safe.
 *
 * <p>Processes may declare different indexes for the same table, as during a rolling deployment. An
 * index that the table does not have yet is built in the background, from the first write or lookup
 * on; see {@link #awaitIndexes}. An index that this process does not declare stays correct until
 * {@link #dropIndex} removes it.
 *
 * <p>A conflict, the first calls for a table through a {@code Kv}, and a change of the indexes take
 * further requests. A {@code Kv} remembers the indexes of the 4,096 tables that it has used last.
 *
 * @param <K> the type of keys
 * @param <V> the type of rows
 */
public final class Table<K, V> extends TableWriter<K, V> {
  Table(TableLayout<K, V> layout) {
    super(layout, null);
  }

  /**
   * Returns a view whose reads and writes belong to a transaction of the same store. Calls on the
   * table itself never do, even inside the transaction function.
   *
   * <p>In the view, {@code get} is one read. It also serves a write of that row if the {@code Kv}
   * mostly writes the table after reading it in a transaction. Otherwise a transaction's first
   * write to a table takes a read, as does a write of a row that it has not read.
   *
   * <p>A warning is logged if a transaction writes a row that it read through the table itself,
   * because that can overwrite a concurrent update.
   */
  public TableWriter<K, V> in(Transaction transaction) {
    return new TableWriter<>(layout, requireNonNull(transaction, "transaction"));
  }

  /**
   * Returns this table in the state of a snapshot that includes its keyspace; see {@link Kv#read}.
   */
  public TableReader<K, V> in(ReadView view) {
    return new TableReader<>(layout, layout.context.reads(view));
  }

  /**
   * Builds the declared indexes, and catches up with the writes of processes that lack them. If
   * there is nothing to do, this takes one or two reads for each index. It retries transient
   * failures of the store. A process that may only read waits until another has done that work, or
   * enough of it for lookups.
   *
   * <p>If the indexes are built but those writes keep arriving faster than this process can index
   * them, it logs a warning and returns.
   *
   * <p>It covers the rows that exist when it is called, so it also ends on a busy table. It does
   * not wait for a growing backlog, so that a deployment can replace the writers that cause it.
   *
   * <p>Rows that cannot be indexed keep their notes, which slow lookups and count toward the limit
   * on notes. Lookups find rows with duplicate and oversized values. They miss rows that cannot be
   * decoded, or whose index function throws. With more than 16 such rows, a unique index may miss a
   * value that a process without the index has just written.
   *
   * @throws KvException with {@link ErrorCode#CONDITION_FAILED} and their keys if some rows cannot
   *     be indexed; {@link ErrorCode#DEADLINE_EXCEEDED} after the timeout, while the build
   *     continues in the background; or {@link ErrorCode#CANCELLED} if the thread is interrupted
   */
  public void awaitIndexes(Duration timeout) {
    long beganNanos = layout.context.nanos();
    Supplier<Duration> remaining = () -> timeout.minusNanos(layout.context.nanos() - beganNanos);
    // Catching up may use all of the time, so every index is built first.
    List<IndexWait> waits = layout.indexers.values().stream().map(IndexWait::new).toList();
    waits.forEach(wait -> wait.build(remaining.get()));
    List<String> problems = new ArrayList<>();
    waits.forEach(wait -> wait.catchUp(remaining.get()).ifPresent(problems::add));
    if (!problems.isEmpty()) {
      throw KvException.notApplied(ErrorCode.CONDITION_FAILED, String.join("; ", problems));
    }
  }

  /**
   * Compares the declared indexes with the rows, in one snapshot and without writing. To repair an
   * index, raise its {@linkplain Index#version(int) version}. A unique index that is declared but
   * was dropped is a problem too. So is an undeclared index whose notes no process has worked on
   * for an hour.
   *
   * @return a description of each problem, up to 100 for each index; empty if there is none
   */
  public List<String> verify() {
    List<String> problems =
        new ArrayList<>(layout.indexers.isEmpty() ? List.of() : compareIndexes());
    problems.addAll(new ForgottenIndexes(layout).describe());
    return List.copyOf(problems);
  }

  private List<String> compareIndexes() {
    StoreContext context = layout.context;
    return context
        .kv()
        .read(
            Set.of(context.keyspace().name()),
            StoreContext.BULK_TIMEOUT,
            view ->
                layout.indexers.values().stream()
                    .flatMap(
                        indexer -> new IndexCheck<>(indexer, context.reads(view)).run().stream())
                    .toList());
  }

  /**
   * Deletes one version of an index for all processes. Those that still declare it stop maintaining
   * it, and their lookups in it fail. That version cannot be added again. If this call fails,
   * repeat it to delete the remaining entries. It works on a full store, unless the index has no
   * entry or note to free.
   *
   * <p>A dropped unique index rejects no duplicates, so a process that declares no other version of
   * it logs a warning, and {@link #verify} names it. An index without entries frees nothing, so
   * dropping it fails with {@code NO_SPACE} on a full disk and at a quota.
   *
   * @return false if the table has never had that version, in which case nothing is changed
   */
  public boolean dropIndex(String name, int version) {
    return new TableDrop(layout).dropIndex(new IndexId(name, version));
  }

  /**
   * Returns the stored indexes, whether this process declares them or not. It writes nothing. For
   * an index that is being built, it counts the rows of the table.
   */
  public List<IndexStatus> indexes() {
    RecordReads reads = layout.context.reads();
    return layout.parseUndeclared(reads.get(layout.listKey)).items().entrySet().stream()
        .map(item -> IndexStatus.of(layout, reads, item.getKey(), item.getValue()))
        .toList();
  }

  /**
   * Deletes the table with all its rows and indexes, whatever its size and on a full store too. Its
   * next write creates it again, without any memory of dropped indexes. If this call fails, repeat
   * it. Until then, some rows may remain, and lookups in the indexes fail with {@link
   * ErrorCode#NOT_FOUND}.
   *
   * @throws KvException with {@link ErrorCode#CONFLICT} if other calls keep writing rows
   */
  public void drop() {
    new TableDrop(layout).dropTable();
  }
}
