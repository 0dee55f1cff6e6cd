package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Phase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads that each follow a batch of overwrites, as in a service. They must run in chunks of one.
 */
record ReadsAfterWrites(
    Contender store, Dataset data, Ledger ledger, Permutation written, Phase.Operations reads)
    implements Phase.Operations {
  static final int WRITES_PER_READ = 50;

  /** Writes each key's current version again, so that the ledger stays as it is. */
  @Override
  public void prepare(int slot, long index) {
    List<Object> keys = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    long bytes = 0;
    for (int i = 0;
        i < Math.min(WRITES_PER_READ, data.entries()) && bytes < Trial.MAX_PREPARED_BYTES;
        i++) {
      long ordinal = written.at((index * WRITES_PER_READ + i) % data.entries());
      byte[] value = data.value(ordinal, ledger.version(ordinal));
      keys.add(store.key(data.key(ordinal)));
      values.add(store.value(value, data.expires(ordinal)));
      bytes += value.length;
    }
    try {
      store.batch(keys, values);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    reads.prepare(slot, index);
  }

  @Override
  public void run(int slot) throws IOException {
    reads.run(slot);
  }

  @Override
  public void verify(int slot) {
    reads.verify(slot);
  }
}
