package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.testkit.large.World.KIB;
import static dev.quoin.kv.testkit.large.World.MIB;
import static dev.quoin.kv.testkit.large.World.oneOf;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The calls of one round. Each round uses only a few kinds and sizes, because a uniform mix would
 * never repeat one call often enough to show what it leaves behind.
 *
 * @param kinds the kinds of calls, of which the first must succeed at least once
 * @param hasShortLivedClients whether a new client is opened for every one or two calls
 * @param isBurst whether several threads make calls, each on its own keys
 * @param maxKeys the most keys that a call names
 * @param maxChangedBytes the most bytes of values that a call writes, replaces or deletes
 */
record Recipe(
    List<Kind> kinds,
    boolean hasShortLivedClients,
    boolean isBurst,
    int maxKeys,
    int maxChangedBytes) {
  /** The recipe for filling the store, and for reading it at the end. */
  static final Recipe FILLING = new Recipe(List.of(Kind.BATCH), false, false, 5_000, MIB);

  enum Kind {
    PUT,
    GET,
    GET_ALL,
    BATCH,
    UPDATE,
    ASYNC,
    REQUEST_ON_ONE_ROUTE,
    REQUEST_ACROSS_ROUTES,
    FUNCTION,
    SCAN,
    DELETE_RANGE,
    EXPIRY,
    SNAPSHOT,
    WATCH,
    LEASE;

    boolean worksInEventualPool() {
      return this == PUT || this == GET || this == GET_ALL || this == BATCH || this == SCAN;
    }
  }

  static Recipe of(Kind kind, boolean hasShortLivedClients, SplittableRandom random) {
    List<Kind> kinds = new ArrayList<>(List.of(kind));
    while (random.nextInt(3) == 0) {
      kinds.add(oneOf(random, Kind.values()));
    }
    return new Recipe(
        kinds,
        hasShortLivedClients,
        random.nextInt(3) == 0,
        oneOf(random, 4, 50, 500, 500, 5_000, 50_000, Integer.MAX_VALUE),
        oneOf(random, 64 * KIB, MIB, MIB, 4 * MIB, 4 * MIB, 15 * MIB, 15 * MIB, 150 * MIB));
  }
}
