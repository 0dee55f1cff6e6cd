package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/**
 * The keyspaces whose writes must record previous values. A store cannot tell a paused watch from a
 * closed one. A keyspace therefore stays in demand until the history has lost the position at which
 * a watch last asked, from when on that watch could not continue anyway.
 *
 * <p>{@link #keyspaces} is thread-safe. The lock of the history guards the other methods.
 */
final class PreviousDemand {
  /** Stands for all keyspaces, since the number of one that does not exist yet is unknown. */
  static final int ALL = Query.ReadChanges.NO_KEYSPACE;

  /** How long a watch may advance on another replica before this one is asked again. */
  private static final Duration RENEWAL_PERIOD = Duration.ofMinutes(1);

  private record Request(long position, long nanos) {}

  private final Clock clock;
  private final Map<Integer, Request> requests = new TreeMap<>();
  private boolean isUnknown;
  private volatile IntPredicate keyspaces = _ -> false;

  PreviousDemand(Clock clock) {
    this.clock = clock;
  }

  /** Returns an immutable test of whether a keyspace is in demand. */
  IntPredicate keyspaces() {
    return keyspaces;
  }

  /** Records that a watch of a keyspace may continue from a position. */
  void add(int keyspace, long position) {
    Request known = requests.get(keyspace);
    requests.put(
        keyspace,
        new Request(known == null ? position : Math.max(position, known.position), clock.nanos()));
    if (known == null) {
      if (requests.size() > KeyspaceTails.MAX_TAILS) {
        // Most of so many keyspaces have been dropped.
        requests.remove(
            Collections.min(
                    requests.entrySet(), Comparator.comparingLong(it -> it.getValue().nanos))
                .getKey());
      }
      publish();
    }
  }

  /** Sets whether all keyspaces count as in demand, because the real demand is not known yet. */
  void setUnknown(boolean unknown) {
    isUnknown = unknown;
    publish();
  }

  /**
   * Forgets the watches that can no longer continue.
   *
   * @param begins returns the position after which the history has all changes of a keyspace
   */
  void retain(IntToLongFunction begins, long end) {
    long renewedAfter = clock.nanos() - RENEWAL_PERIOD.toNanos();
    requests.replaceAll((_, it) -> it.nanos - renewedAfter > 0 ? new Request(end, it.nanos) : it);
    if (requests
        .entrySet()
        .removeIf(it -> it.getValue().position < begins.applyAsLong(it.getKey()))) {
      publish();
    }
  }

  private void publish() {
    Set<Integer> asked = Set.copyOf(requests.keySet());
    boolean isAll = isUnknown || asked.contains(ALL);
    keyspaces = isAll || asked.isEmpty() ? _ -> isAll : asked::contains;
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter();
    requests.forEach((keyspace, request) -> out.number(keyspace).number(request.position));
    return out.finish();
  }

  /** Adds the result of {@link #encode}. Throws INVALID_ARGUMENT if it is malformed. */
  void addAll(Bytes encoded) {
    BinaryReader in = new BinaryReader(encoded, "demand for previous values");
    while (in.remaining() > 0) {
      add(in.number("keyspace", 1, ALL), in.number());
    }
  }
}
