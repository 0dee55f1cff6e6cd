package dev.quoin.kv.tck.api;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.Kv;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * The conformance kit for {@link Kv}, {@link dev.quoin.kv.Keyspace} and {@link
 * dev.quoin.kv.AsyncKeyspace}. To test an implementation, subclass it:
 *
 * <pre>{@code
 * class MyKvTest extends KvTck {
 *   @Override protected Kv open() { return new MyKv(); }
 * }
 * }</pre>
 *
 * <p>The store must create a keyspace on the first write to it, limit its keys to 480 bytes and its
 * values to 1 MiB until {@link Kv#raiseLimits} is called, and keep all keys of a keyspace on one
 * route. Randomized tests print their seed; {@code -Dquoin.tck.seed=…} repeats a run.
 */
public abstract class KvTck {
  /** Constructor for subclasses. */
  protected KvTck() {}

  /** Opens an empty store. The kit calls this before each test and closes the store afterwards. */
  protected abstract Kv open();

  /** Returns the consistency levels that the store supports for reads. By default, all levels. */
  protected Set<Consistency> consistencies() {
    return EnumSet.allOf(Consistency.class);
  }

  /** Closes a store and reopens it with its data. The default returns {@code kv} unchanged. */
  protected Kv reopened(Kv kv) {
    return kv;
  }

  /**
   * Returns whether a test fails, instead of being skipped, if the store rejects an optional
   * feature with UNSUPPORTED. False by default.
   */
  protected boolean requiresEveryFeature() {
    return false;
  }

  @Nested
  class Points extends PointSuite {
    Points() {
      super(KvTck.this);
    }
  }

  @Nested
  class Updates extends UpdateSuite {
    Updates() {
      super(KvTck.this);
    }
  }

  @Nested
  class Counters extends CounterSuite {
    Counters() {
      super(KvTck.this);
    }
  }

  @Nested
  class Handles extends HandleSuite {
    Handles() {
      super(KvTck.this);
    }
  }

  @Nested
  class Watches extends WatchSuite {
    Watches() {
      super(KvTck.this);
    }
  }

  @Nested
  class Ranges extends RangeSuite {
    Ranges() {
      super(KvTck.this);
    }
  }

  @Nested
  class Keyspaces extends KeyspaceSuite {
    Keyspaces() {
      super(KvTck.this);
    }
  }

  @Nested
  class Refusals extends RefusalSuite {
    Refusals() {
      super(KvTck.this);
    }
  }

  @Nested
  class Asynchronous extends AsyncSuite {
    Asynchronous() {
      super(KvTck.this);
    }
  }

  @Nested
  class Typed extends TypedSuite {
    Typed() {
      super(KvTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Model extends ModelSuite {
    Model() {
      super(KvTck.this);
    }
  }
}
