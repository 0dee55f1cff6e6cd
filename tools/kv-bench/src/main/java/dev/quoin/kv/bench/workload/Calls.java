package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Phase;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongToIntFunction;
import java.util.function.LongUnaryOperator;

/** The operations that the workloads run on a store. */
final class Calls {
  private Calls() {}

  /** Returns puts of the keys in {@code order}. Each pass over all keys writes the next version. */
  static Phase.Operations puts(
      Contender store, Dataset data, Ledger ledger, int firstVersion, LongUnaryOperator order) {
    return new Phase.Operations() {
      private final long[] ordinals = new long[Phase.CHUNK];
      private final int[] versions = new int[Phase.CHUNK];
      private final Object[] keys = new Object[Phase.CHUNK];
      private final Object[] values = new Object[Phase.CHUNK];

      @Override
      public void prepare(int slot, long index) {
        ordinals[slot] = order.applyAsLong(index);
        versions[slot] = firstVersion + (int) (index / data.entries());
        keys[slot] = store.key(data.key(ordinals[slot]));
        values[slot] =
            store.value(data.value(ordinals[slot], versions[slot]), data.expires(ordinals[slot]));
      }

      @Override
      public void run(int slot) throws IOException {
        store.put(keys[slot], values[slot]);
      }

      @Override
      public void verify(int slot) {
        ledger.record(ordinals[slot], versions[slot]);
      }
    };
  }

  /** Returns deletes of the keys in {@code order}. */
  static Phase.Operations deletes(Contender store, Dataset data, Ledger ledger, Permutation order) {
    return new Phase.Operations() {
      private final long[] ordinals = new long[Phase.CHUNK];
      private final Object[] keys = new Object[Phase.CHUNK];

      @Override
      public void prepare(int slot, long index) {
        ordinals[slot] = order.at(index);
        keys[slot] = store.key(data.key(ordinals[slot]));
      }

      @Override
      public void run(int slot) throws IOException {
        store.delete(keys[slot]);
      }

      @Override
      public void verify(int slot) {
        ledger.record(ordinals[slot], Ledger.DELETED);
      }
    };
  }

  /** Returns scans of at most {@code length} entries, which start at the keys in {@code order}. */
  static Phase.Operations shortScans(
      Contender store, Dataset data, Ledger ledger, int length, Permutation order) {
    return new Phase.Operations() {
      private final Object[] keys = new Object[Phase.CHUNK];
      private final ScanCheck[] checks = new ScanCheck[Phase.CHUNK];

      @Override
      public void prepare(int slot, long index) {
        long first = order.at(index % data.entries());
        keys[slot] = store.key(data.key(first));
        checks[slot] =
            ScanCheck.range(data, ledger, first, Math.min(length, data.entries() - first));
      }

      @Override
      public void run(int slot) {
        store.scan(keys[slot], length, checks[slot]);
      }

      @Override
      public void verify(int slot) {
        checks[slot].end();
      }
    };
  }

  /** Returns batches of puts. */
  static Phase.Operations batches(
      Contender store, Dataset data, Ledger ledger, int size, Permutation order) {
    return new Phase.Operations() {
      private final long[][] ordinals = new long[Phase.CHUNK][size];
      private final Object[][] keys = new Object[Phase.CHUNK][size];
      private final Object[][] values = new Object[Phase.CHUNK][size];

      @Override
      public void prepare(int slot, long index) {
        for (int i = 0; i < size; i++) {
          long ordinal = order.at((index * size + i) % data.entries());
          ordinals[slot][i] = ordinal;
          keys[slot][i] = store.key(data.key(ordinal));
          values[slot][i] = store.value(data.value(ordinal, 1), data.expires(ordinal));
        }
      }

      @Override
      public void run(int slot) throws IOException {
        store.batch(Arrays.asList(keys[slot]), Arrays.asList(values[slot]));
      }

      @Override
      public void verify(int slot) {
        for (long ordinal : ordinals[slot]) {
          ledger.record(ordinal, 1);
        }
      }
    };
  }

  /** Returns reads of keys that do not exist. */
  static Phase.Operations misses(Contender store, Dataset data, Permutation order) {
    return new Phase.Operations() {
      private final Object[] keys = new Object[Phase.CHUNK];

      @Override
      public void prepare(int slot, long index) {
        keys[slot] = store.key(data.missingKey(order.at(index % data.entries())));
      }

      @Override
      public void run(int slot) {
        if (store.get(keys[slot], (array, offset, length) -> {})) {
          throw new IllegalStateException("a key that was never written has a value");
        }
      }
    };
  }

  /** Returns operations that go on with those of an earlier phase, at index {@code first}. */
  static Phase.Operations from(long first, Phase.Operations operations) {
    return new Phase.Operations() {
      @Override
      public void prepare(int slot, long index) {
        operations.prepare(slot, first + index);
      }

      @Override
      public void run(int slot) throws IOException {
        operations.run(slot);
      }

      @Override
      public void verify(int slot) {
        operations.verify(slot);
      }
    };
  }

  /** Returns reads of two keys in one call. They must run in chunks of one. */
  static Phase.Operations pairs(Contender store, Dataset data, Ledger ledger, Permutation order) {
    return new Gets(
        store, data, ledger::version, ledger::version, i -> order.at(i % data.entries())) {
      @Override
      public void prepare(int slot, long index) {
        super.prepare(0, 2 * index);
        super.prepare(1, 2 * index + 1);
      }

      @Override
      public void run(int slot) {
        current = 0;
        store.getAll(List.of(keys[0], keys[1]), this);
      }

      @Override
      public void value(byte[] array, int offset, int length) {
        super.value(array, offset, length);
        current++;
      }

      @Override
      public void verify(int slot) {
        super.verify(0);
        super.verify(1);
      }
    };
  }

  /** Reads of keys that were written. The results are verified after the clock has stopped. */
  static class Gets implements Phase.Operations, Contender.ValueSink {
    final Object[] keys = new Object[Phase.CHUNK];
    private final long[] ordinals = new long[Phase.CHUNK];
    private final byte[][] arrays = new byte[Phase.CHUNK][];
    private final int[] offsets = new int[Phase.CHUNK];
    private final int[] lengths = new int[Phase.CHUNK];
    private final Contender store;
    private final Dataset data;
    private final int[] oldest = new int[Phase.CHUNK];
    private final LongToIntFunction expected;
    private final LongToIntFunction newest;
    private final LongUnaryOperator order;
    int current;

    /**
     * Creates the reads.
     *
     * @param expected returns a key's version, as a {@link Ledger} does
     * @param newest returns the highest version that a concurrent write may have stored
     */
    Gets(
        Contender store,
        Dataset data,
        LongToIntFunction expected,
        LongToIntFunction newest,
        LongUnaryOperator order) {
      this.store = store;
      this.data = data;
      this.expected = expected;
      this.newest = newest;
      this.order = order;
    }

    @Override
    public void prepare(int slot, long index) {
      ordinals[slot] = order.applyAsLong(index);
      keys[slot] = store.key(data.key(ordinals[slot]));
      oldest[slot] = expected.applyAsInt(ordinals[slot]);
      lengths[slot] = -1;
    }

    @Override
    public void run(int slot) throws IOException {
      current = slot;
      if (oldest[slot] != Ledger.NONE && !store.get(keys[slot], this)) {
        lengths[slot] = -1;
      }
    }

    @Override
    public void value(byte[] array, int offset, int length) {
      arrays[current] = array;
      offsets[current] = offset;
      lengths[current] = length;
    }

    @Override
    public void verify(int slot) {
      long ordinal = ordinals[slot];
      if (oldest[slot] <= Ledger.NONE) {
        if (lengths[slot] >= 0) {
          throw new IllegalStateException(
              "key " + data.name(ordinal) + " was deleted, but has a value");
        }
      } else {
        data.check(
            ordinal,
            oldest[slot],
            Math.max(oldest[slot], newest.applyAsInt(ordinal)),
            arrays[slot],
            offsets[slot],
            lengths[slot]);
      }
    }
  }
}
