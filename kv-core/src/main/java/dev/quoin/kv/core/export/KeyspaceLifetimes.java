package dev.quoin.kv.core.export;

import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** When this process saw keyspaces come and go: the catalog itself has no times. Thread-safe. */
public final class KeyspaceLifetimes {
  /** How many dropped keyspaces are remembered. */
  private static final int DROPPED = 1024;

  private final Clock clock;
  private final Map<Integer, Layout.Lifetime> byNumber = new TreeMap<>();
  private final Deque<Integer> dropped = new ArrayDeque<>();
  private long latest;

  /** Makes one that knows no keyspace. */
  public KeyspaceLifetimes(Clock clock) {
    this.clock = clock;
  }

  /** Notes that a keyspace exists from now on, unless it is known. */
  public synchronized void created(KeyspaceRoute route) {
    byNumber.computeIfAbsent(
        route.number(), number -> new Layout.Lifetime(route, now(), Layout.Lifetime.NEVER));
  }

  /** Notes that a keyspace is gone from now on. */
  public synchronized void dropped(KeyspaceRoute route) {
    byNumber.computeIfPresent(
        route.number(),
        (number, known) -> new Layout.Lifetime(route, known.createdMillis(), now()));
    dropped.add(route.number());
    if (dropped.size() > DROPPED) {
      byNumber.remove(dropped.remove());
    }
  }

  /** Returns all that are known, in the order of their numbers. */
  public synchronized List<Layout.Lifetime> all() {
    return List.copyOf(byNumber.values());
  }

  /** Returns the time of day, but none before what was noted. */
  public synchronized long now() {
    latest = Math.max(latest, clock.wallMillis());
    return latest;
  }
}
