package dev.quoin.kv.tck.replication;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The conformance kit for replicated stores, which tests their guarantees under node faults. To
 * test a store, subclass it:
 *
 * <pre>{@code
 * class MyStoreTest extends ReplicationTck {
 *   @Override protected ReplicatedStore open(Path directory) { return new MyCluster(directory); }
 * }
 * }</pre>
 *
 * <p>All tests share one store but use separate keys, and faults are reverted after each test. A
 * store that has one node or lacks some fault must give the same guarantees, and must reject the
 * faults that it does not support. Randomized tests print their seed; {@code -Dquoin.tck.seed=…}
 * repeats the random choices but not the thread scheduling, and {@code -Dquoin.tck.rounds=…} sets
 * the number of rounds.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ReplicationTck {
  private @Nullable ReplicatedStore store;

  /** Constructor for subclasses. */
  protected ReplicationTck() {}

  /**
   * Starts an empty store. The kit calls this once, and closes the store after the last test.
   *
   * @param directory an empty temporary directory that the store may use
   */
  protected abstract ReplicatedStore open(Path directory);

  @BeforeAll
  final void openStore(@TempDir Path directory) {
    store = open(directory);
  }

  @AfterAll
  final void closeStore() {
    if (store != null) {
      store.close();
    }
  }

  final ReplicatedStore store() {
    return Objects.requireNonNull(store, "store");
  }

  @Nested
  class Histories extends HistorySuite {
    Histories() {
      super(ReplicationTck.this);
    }
  }

  @Nested
  class Losses extends LossSuite {
    Losses() {
      super(ReplicationTck.this);
    }
  }

  @Nested
  class OldLeaders extends OldLeaderSuite {
    OldLeaders() {
      super(ReplicationTck.this);
    }
  }

  @Nested
  class Once extends OnceSuite {
    Once() {
      super(ReplicationTck.this);
    }
  }

  @Nested
  class Routes extends RouteSuite {
    Routes() {
      super(ReplicationTck.this);
    }
  }

  @Nested
  class Scans extends ScanSuite {
    Scans() {
      super(ReplicationTck.this);
    }
  }
}
