package dev.quoin.kv.tck;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * The conformance kit for {@link dev.quoin.kv.spi.storage.StorageEngine}. To test an engine,
 * subclass it:
 *
 * <pre>{@code
 * class MyEngineTest extends StorageEngineTck {
 *   @Override protected StorageEngineFactory factory() { return new MyEngineFactory(); }
 * }
 * }</pre>
 *
 * <p>Each nested suite covers one topic, and each test is named after the rule that it checks. The
 * kit demands only what the Javadoc of kv-spi states, and where that allows several behaviors, it
 * accepts all of them.
 *
 * <p>Tests that need the data to reach files, such as those of reopening and of checkpoints, have
 * the tag {@code durability}. Exclude it while your engine does not persist anything yet.
 *
 * <p>Randomized tests print their seed; {@code -Dquoin.tck.seed=…} repeats a run, and {@code
 * -Dquoin.tck.rounds=…} sets the number of rounds.
 */
public abstract class StorageEngineTck {
  /** Constructor for subclasses. */
  protected StorageEngineTck() {}

  /**
   * Returns the factory of the engine under test. Child processes instantiate its class if that has
   * a public constructor without parameters. Otherwise, as for a decorated factory, they
   * instantiate this subclass and call this method.
   */
  protected abstract StorageEngineFactory factory();

  /** Returns the settings with which engines are opened. Empty by default. */
  protected Map<String, String> settings() {
    return Map.of();
  }

  /**
   * Returns invalid values for known settings. The kit applies each map on top of {@link #settings}
   * and expects {@code INVALID_ARGUMENT}. Empty by default.
   */
  protected List<Map<String, String>> badSettings() {
    return List.of();
  }

  private EngineUnderTest subject() {
    return new EngineUnderTest(getClass(), factory(), settings(), badSettings());
  }

  @Nested
  class Values extends ReadWriteTck {
    Values() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Tables extends TableTck {
    Tables() {
      super(subject());
    }
  }

  @Nested
  class Batches extends BatchTck {
    Batches() {
      super(subject());
    }
  }

  @Nested
  class Cursors extends CursorTck {
    Cursors() {
      super(subject());
    }
  }

  @Nested
  class Snapshots extends SnapshotTck {
    Snapshots() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Limits extends LimitsTck {
    Limits() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Durabilities extends DurabilityTck {
    Durabilities() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Checkpoints extends CheckpointTck {
    Checkpoints() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Maintenance extends MaintenanceTck {
    Maintenance() {
      super(subject());
    }
  }

  @Nested
  class Lifecycle extends LifecycleTck {
    Lifecycle() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class ClosingRace extends ClosingRaceTck {
    ClosingRace() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Directories extends DirectoryTck {
    Directories() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Interrupts extends InterruptTck {
    Interrupts() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Concurrency extends ConcurrencyTck {
    Concurrency() {
      super(subject());
    }
  }

  @Nested
  @Tag("extended")
  class Model extends ModelTck {
    Model() {
      super(subject());
    }
  }
}
