package dev.quoin.kv.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.tck.api.KvTck;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Runs the API conformance kit, and verifies every entry's checksum before each reopen. */
class EmbeddedKvTckTest extends KvTck {
  @TempDir Path directory;

  @Override
  protected boolean requiresEveryFeature() {
    return true;
  }

  @Override
  protected Kv open() {
    return EmbeddedKv.open(Stores.engine(directory.resolve("e")));
  }

  @Override
  protected Kv reopened(Kv kv) {
    long entries = 0;
    for (String keyspace : kv.keyspaces()) {
      entries += kv.keyspace(keyspace).count(KeyRange.all());
    }
    VerifyReport report = ((EmbeddedKv) kv).verify(VerifyListener.NONE);
    assertThat(report.damaged()).isZero();
    // The report also counts the expired entries that no sweep has deleted yet.
    assertThat(report.entries()).isGreaterThanOrEqualTo(entries);
    kv.close();
    return open();
  }
}
