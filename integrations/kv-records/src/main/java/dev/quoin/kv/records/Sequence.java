package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A source of the numbers 1, 2, 3 and so on, such as for keys. Obtain one from {@link
 * RecordStore#sequence}. Thread-safe.
 */
public final class Sequence {
  private final StoreContext context;
  private final String name;
  private final Bytes key;
  private final @Nullable Transaction tx;

  Sequence(StoreContext context, String name, @Nullable Transaction tx) {
    this.context = context;
    this.name = Keys.checkName("sequence", name);
    this.key = context.key(name + "#sequence");
    this.tx = tx;
  }

  /**
   * Returns a view whose numbers are used up only if the transaction commits, so that they have no
   * gaps. Transactions that take a number conflict with each other, and commit one at a time.
   */
  public Sequence in(Transaction transaction) {
    return new Sequence(context, name, requireNonNull(transaction, "transaction"));
  }

  /**
   * Returns the next number. Outside a transaction this is one increment, and a number that the
   * caller does not use leaves a gap. A transaction function may take such a number, which causes
   * no conflict.
   */
  public long next() {
    if (tx == null) {
      context.checkNoCapacity();
      return EscapedWrites.intended(() -> context.keyspace().increment(key, 1));
    }
    return advance(last -> Math.addExact(last, 1));
  }

  /** Makes all later numbers greater than {@code used}, as after an import of numbered rows. */
  public void skipPast(long used) {
    if (tx != null) {
      var _ = advance(last -> Math.max(last, used));
    } else {
      context.checkNoCapacity();
      var _ = EscapedWrites.intended(() -> trySkip(used) || skipBesideWriters(used));
    }
  }

  /** Returns false if another writer has changed the sequence meanwhile. */
  private boolean trySkip(long used) {
    Draft draft = Draft.reading(context, context.reads());
    if (number(draft.get(key)) < used) {
      draft.put(key, Codec.int64().encode(used));
    }
    return draft.commit();
  }

  /**
   * Beside frequent calls of {@link #next}, a write that depends on the last number might never
   * commit. With {@code tryDecrement}, it depends only on whether that number has reached {@code
   * used}. Returns whether it had.
   */
  private boolean skipBesideWriters(long used) {
    String keyspace = context.keyspace().name();
    return context
        .kv()
        .transact(own -> {
          boolean isPast = own.tryDecrement(keyspace, key, used);
          if (isPast) {
            own.increment(keyspace, key, used);
          } else {
            own.put(keyspace, key, Codec.int64().encode(used));
          }
          return isPast;
        });
  }

  private static long number(@Nullable Bytes stored) {
    return stored == null ? 0 : Codec.int64().decode(stored);
  }

  private long advance(LongUnaryOperator function) {
    return context.write(
        tx,
        this::toString,
        draft -> {
          long number = function.applyAsLong(number(draft.get(key)));
          draft.put(key, Codec.int64().encode(number));
          return number;
        });
  }

  @Override
  public String toString() {
    return "sequence " + name + " of " + Escapes.of(context.name());
  }
}
