package dev.quoin.kv.testkit.large;

import java.time.Duration;
import java.time.Instant;

/**
 * How long and how hard a {@link Search} works in one world.
 *
 * @param roundMib the work of a round, in the units of {@link Caller#run}
 * @param repetitions how often a round is repeated at most
 * @param deadline the time after which no further round starts
 */
record Plan(int passes, int roundMib, int repetitions, Instant deadline) {
  /** Returns a plan that makes a few calls of every kind. */
  static Plan brief() {
    return new Plan(1, 2, 0, Instant.now().plus(Duration.ofMinutes(3)));
  }

  /** Returns the plan of a campaign, which spends less time on clusters with few shards. */
  static Plan thorough(World world, Instant deadline) {
    boolean isNarrow = world.subject() == World.Subject.CLUSTER && world.shards() <= 16;
    return new Plan(isNarrow ? 1 : 2, 16, 8, deadline);
  }

  /** Reverses {@link #toArgument}. */
  static Plan parse(String argument) {
    String[] fields = argument.split(",", -1);
    return new Plan(
        Integer.parseInt(fields[0]),
        Integer.parseInt(fields[1]),
        Integer.parseInt(fields[2]),
        Instant.parse(fields[3]));
  }

  String toArgument() {
    return "%s,%s,%s,%s".formatted(passes, roundMib, repetitions, deadline);
  }

  long roundWork() {
    return (long) roundMib * World.MIB;
  }
}
