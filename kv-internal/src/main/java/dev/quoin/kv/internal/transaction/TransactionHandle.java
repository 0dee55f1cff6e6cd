package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Page;
import dev.quoin.kv.Reads;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * A transaction that its caller ends. Thread-safe.
 *
 * <p>A check compares only the current state, so the transaction's age needs no limit. But a check
 * names its keyspace, and one that is created again on another shard can repeat a version. So the
 * handle remembers the number of each keyspace that it reads, and compares it before the commit.
 */
final class TransactionHandle extends LockedTransaction implements OpenTransaction {
  private final TransactionRunner runner;
  private final Store store;
  private final Clock clock;
  private final Duration timeout;

  /** The numbers of the keyspaces that were read, or 0 if absent. Changes only within a call. */
  private final Map<String, Integer> numbers = new LinkedHashMap<>();

  TransactionHandle(TransactionRunner runner, Store store, Clock clock, Duration timeout) {
    // A framework's retry is a new handle, which must not read from the same deposed leader again.
    super(
        new RunningTransaction(
            store, clock, Arguments.nanos(timeout), /* isFirstAttempt= */ false));
    this.runner = runner;
    this.store = store;
    this.clock = clock;
    this.timeout = timeout;
  }

  @Override
  <T> T read(String keyspace, Supplier<T> step) {
    return call(() -> {
      Integer known = numbers.get(keyspace);
      if (known == null) {
        Arguments.checkKeyspace(keyspace);
        IntSupplier asked = store.askKeyspaceNumber(keyspace, Arguments.nanos(timeout));
        T result = step.get();
        numbers.put(keyspace, asked.getAsInt());
        return result;
      }
      long foundBefore = transaction.entriesFound();
      T result = step.get();
      // A check that a key is absent involves no version, so the number matters only for an entry.
      if (known == 0 && transaction.entriesFound() > foundBefore) {
        numbers.put(
            keyspace, store.askKeyspaceNumber(keyspace, Arguments.nanos(timeout)).getAsInt());
      }
      return result;
    });
  }

  @Override
  IllegalStateException ended() {
    return new IllegalStateException("the transaction has ended; begin a new one");
  }

  @Override
  public Reads unchecked() {
    return call(Unchecked::new);
  }

  @Override
  public void commit() {
    commit(timeout);
  }

  @Override
  public void commit(Duration limit) {
    Arguments.checkTimeout(limit);
    if (!end()) {
      throw ended();
    }
    EscapedWrites.checkTransaction();
    send(limit);
  }

  @Override
  public void rollback() {
    var _ = end();
  }

  @Override
  public void close() {
    if (end() && !transaction.hasWrites()) {
      send(timeout);
    }
  }

  private void send(Duration limit) {
    if (transaction.isEmpty()) {
      return;
    }
    long began = clock.nanos();
    long nanos = Arguments.nanos(limit);
    numbers.values().removeIf(number -> number == 0);
    Map<String, IntSupplier> current = new LinkedHashMap<>();
    numbers.keySet().forEach(name -> current.put(name, store.askKeyspaceNumber(name, nanos)));
    current.forEach((name, asked) -> {
      if (!Integer.valueOf(asked.getAsInt()).equals(numbers.get(name))) {
        throw KvException.notApplied(
            ErrorCode.CONFLICT,
            "keyspace %s was dropped after the transaction had read it; begin a new one"
                .formatted(name));
      }
    });
    runner.commitOnce(transaction.end(), nanos - (clock.nanos() - began));
  }

  private final class Unchecked implements Reads {
    @Override
    public Optional<Entry> get(String keyspace, Bytes key) {
      return Optional.ofNullable(getAll(keyspace, List.of(key)).get(key));
    }

    @Override
    public Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys) {
      return call(() -> transaction.getAllUnchecked(keyspace, keys));
    }

    @Override
    public Page scan(String keyspace, Scan scan) {
      return scanAll(keyspace, List.of(scan)).getFirst();
    }

    @Override
    public List<Page> scanAll(String keyspace, List<Scan> scans) {
      return call(() -> transaction.scanAllUnchecked(keyspace, scans));
    }
  }
}
