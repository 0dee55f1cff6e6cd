package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.message.CounterValue;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Counters by key, such as balances or stock, which many transactions can change at once. Obtain
 * them from {@link RecordStore#counters}. A counter that was never written is 0. Thread-safe.
 *
 * <pre>{@code
 * Counters<Long> balances = shop.counters("balances", Long.class);
 *
 * boolean isPaid = kv.transact(tx -> {
 *   if (!balances.in(tx).tryDecrement(payer, amount)) {
 *     return false;
 *   }
 *   balances.in(tx).increment(merchant, amount);
 *   return true;
 * });
 * }</pre>
 *
 * <p>Counters have no expiry and no indexes. They are not listed as tables, and only {@link
 * RecordStore#drop} deletes them all at once.
 *
 * @param <K> the type of keys
 */
public final class Counters<K> {
  private final StoreContext context;
  private final String name;
  private final TupleCodec<K> keys;
  private final Bytes prefix;

  /** At most one of these two is set. */
  private final @Nullable Transaction tx;

  private final @Nullable ReadView view;

  Counters(StoreContext context, String name, Class<K> keyType) {
    this.context = context;
    this.name = Keys.checkName("counters", name);
    this.keys = Keys.codec("the key of counters " + name, keyType);
    this.prefix = context.key(name + "#counters");
    this.tx = null;
    this.view = null;
  }

  private Counters(Counters<K> counters, @Nullable Transaction tx, @Nullable ReadView view) {
    this.context = counters.context;
    this.name = counters.name;
    this.keys = counters.keys;
    this.prefix = counters.prefix;
    this.tx = tx;
    this.view = view;
  }

  /**
   * Returns a view whose reads and writes belong to a transaction of the same store. Calls on these
   * counters themselves never do, even inside the transaction function.
   */
  public Counters<K> in(Transaction transaction) {
    requireNonNull(transaction, "transaction").checkSameStore(context.keyspace());
    return new Counters<>(this, transaction, null);
  }

  /**
   * Returns these counters in the state of a snapshot that includes their keyspace; see {@link
   * Kv#read}. Writes through the result throw {@link UnsupportedOperationException}.
   */
  public Counters<K> in(ReadView snapshot) {
    requireNonNull(snapshot, "snapshot").checkSameStore(context.keyspace());
    return new Counters<>(this, null, snapshot);
  }

  /**
   * Returns the value of a counter. A transaction that calls this conflicts with every change of
   * the counter, and can fail if the counter is busy. To learn only whether there is enough, use
   * {@link #tryDecrement}.
   */
  public long get(K key) {
    Entry entry = reads().get(encode(key));
    return entry == null ? 0 : value(entry);
  }

  /**
   * Adds to a counter without reading it, so concurrent increments do not conflict.
   *
   * @param delta the amount to add, which may be negative
   * @throws dev.quoin.kv.KvException TOO_LARGE if the sum overflows; in a transaction, the commit
   *     throws it
   */
  public void increment(K key, long delta) {
    checkWritable();
    if (tx == null) {
      context.keyspace().increment(encode(key), delta);
    } else {
      tx.increment(keyspace(), encode(key), delta);
    }
  }

  /**
   * Subtracts from a counter if it is at least {@code amount}, and returns whether it was. A
   * concurrent change conflicts only if it changes that result; see {@link
   * Transaction#tryDecrement}.
   *
   * @throws IllegalArgumentException if {@code amount} is negative
   */
  public boolean tryDecrement(K key, long amount) {
    checkWritable();
    Bytes encoded = encode(key);
    return tx == null
        ? context.kv().transact(own -> own.tryDecrement(keyspace(), encoded, amount))
        : tx.tryDecrement(keyspace(), encoded, amount);
  }

  /** Deletes a counter, which then counts as 0 and is not listed. */
  public void delete(K key) {
    checkNotSnapshot();
    if (tx == null) {
      context.keyspace().delete(encode(key));
    } else {
      tx.delete(keyspace(), encode(key));
    }
  }

  /**
   * Returns a lazy stream of all counters that were written and not deleted, in the order of their
   * keys. Its pages are read at different times, so add up balances {@linkplain #in(ReadView) in a
   * snapshot}.
   */
  public Stream<Map.Entry<K, Long>> stream() {
    return entries(Scan.range(Keys.under(prefix)))
        .map(
            entry -> Map.entry(keys.decode(Keys.withoutPrefix(prefix, entry.key())), value(entry)));
  }

  private Stream<Entry> entries(Scan scan) {
    if (tx != null) {
      return tx.stream(keyspace(), scan);
    } else if (view != null) {
      return view.stream(keyspace(), scan);
    }
    Iterator<Entry> all = new ScanIterator(context.keyspace(), scan);
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(all, Spliterator.ORDERED), false);
  }

  private RecordReads reads() {
    if (tx != null) {
      return context.reads(tx);
    }
    return view == null ? context.reads() : context.reads(view);
  }

  private String keyspace() {
    return context.keyspace().name();
  }

  private Bytes encode(K key) {
    return prefix.concat(keys.encode(requireNonNull(key, "key")));
  }

  private static long value(Entry entry) {
    return CounterValue.parse(entry.key(), entry.value());
  }

  private void checkWritable() {
    checkNotSnapshot();
    context.checkNoCapacity();
  }

  private void checkNotSnapshot() {
    if (view != null) {
      throw new UnsupportedOperationException(
          this + ": a snapshot is read-only; write through a transaction");
    }
  }

  @Override
  public String toString() {
    return "counters " + name + " of " + Escapes.of(context.name());
  }
}
