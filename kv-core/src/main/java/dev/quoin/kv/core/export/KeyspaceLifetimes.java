package dev.quoin.kv.core.export;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Tracks when this process saw keyspaces created and dropped (not in the catalog). Thread-safe. */
public final class KeyspaceLifetimes {
  /** The maximum number of dropped keyspaces to remember. */
  private static final int MAX_DROPPED = 1024;

  private final Clock clock;

  @GuardedBy("this")
  private final Map<Integer, Layout.Lifetime> byNumber = new TreeMap<>();

  @GuardedBy("this")
  private final Deque<Integer> dropped = new ArrayDeque<>();

  @GuardedBy("this")
  private long latest;

  public KeyspaceLifetimes(Clock clock) {
    this.clock = clock;
  }

  /** Records the creation of a keyspace, or the new definition of a known one. */
  public synchronized void defined(KeyspaceDefinition definition) {
    byNumber.compute(
        definition.route().number(),
        (number, known) ->
            known == null
                ? new Layout.Lifetime(definition, now(), Layout.Lifetime.NEVER)
                : known.with(definition));
  }

  /** Reads a new definition under this lock, so that concurrent changes cannot undo each other. */
  public synchronized void redefine(Supplier<KeyspaceDefinition> current) {
    defined(current.get());
  }

  public synchronized void dropped(KeyspaceRoute route) {
    byNumber.computeIfPresent(
        route.number(),
        (number, known) -> new Layout.Lifetime(known.definition(), known.createdMillis(), now()));
    dropped.add(route.number());
    if (dropped.size() > MAX_DROPPED) {
      byNumber.remove(dropped.remove());
    }
  }

  /** Returns all known keyspaces, sorted by number. */
  public synchronized List<Layout.Lifetime> all() {
    return List.copyOf(byNumber.values());
  }

  /** Returns the wall-clock time in milliseconds, never less than an earlier result. */
  public synchronized long now() {
    latest = Math.max(latest, clock.wallMillis());
    return latest;
  }
}
