package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.core.operation.Query;
import java.util.List;

/** The locks that prepared transactions held on a replica at one moment. Immutable. */
public final class Locks {
  /** The result of {@link #firstIndex} if no lock affects the query. */
  public static final long NONE = Long.MAX_VALUE;

  private static final Locks EMPTY = new Locks(List.of());

  private final List<Held> held;

  private Locks(List<Held> held) {
    this.held = held;
  }

  static Locks of(List<Held> held) {
    return held.isEmpty() ? EMPTY : new Locks(held);
  }

  /**
   * Returns at most the log index of the oldest transaction that writes keys of a query, or {@link
   * #NONE}.
   */
  public long firstIndex(Query query) {
    long first = NONE;
    for (Held each : held) {
      if (each.index() < first && each.keys().blocks(query)) {
        first = each.index();
      }
    }
    return first;
  }
}
