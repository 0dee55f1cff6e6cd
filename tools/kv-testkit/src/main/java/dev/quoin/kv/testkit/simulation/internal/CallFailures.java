package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reports every failed call as a violation, except those that the manual allows under a {@link
 * Cause}, from its beginning to its end.
 */
public final class CallFailures {
  /** What a call depends on. */
  public enum Kind {
    /** A read of a snapshot, which only one replica of each shard holds. */
    SNAPSHOT,

    /** A strong write or range delete in an eventual pool, which a client cannot safely resend. */
    UNREPEATABLE_WRITE,
    OTHER
  }

  /** What can make a call fail. */
  public enum Cause {
    /** Nodes stop, or replicas move. */
    DISTURBANCE,
    FULL_STORE,
    DROPPED_KEYSPACE,

    /** The keyspace is in an eventual pool. */
    EVENTUAL_POOL
  }

  /** A call that began at {@code beganNanos} and has just failed. */
  public record Failure(String call, Kind kind, long beganNanos, KvException cause) {}

  private final World world;

  /** A call may be affected if it began before its cause's time. */
  private final Map<Cause, Long> untilNanos = new EnumMap<>(Cause.class);

  public CallFailures(World world) {
    this.world = world;
  }

  public void during(Cause cause, Runnable step) {
    untilNanos.put(cause, Long.MAX_VALUE);
    step.run();
    untilNanos.put(cause, world.time().nanos());
  }

  /** Returns whether something that began at a time, and ends now, has met a cause. */
  public boolean hasMet(Cause cause, long beganNanos) {
    return beganNanos < untilNanos.getOrDefault(cause, Long.MIN_VALUE);
  }

  public boolean isAllowed(Failure failure) {
    return Stream.of(Cause.values())
        .anyMatch(cause -> hasMet(cause, failure.beganNanos()) && explains(cause, failure));
  }

  private static boolean explains(Cause cause, Failure failure) {
    ErrorCode code = failure.cause().code();
    return switch (cause) {
      case DISTURBANCE ->
          switch (failure.kind()) {
            case SNAPSHOT -> code == ErrorCode.HISTORY_GONE || code == ErrorCode.UNAVAILABLE;
            case UNREPEATABLE_WRITE -> failure.cause().outcome() != Outcome.NOT_APPLIED;
            case OTHER -> false;
          };
      case FULL_STORE -> code == ErrorCode.NO_SPACE;
      case DROPPED_KEYSPACE -> code == ErrorCode.NOT_FOUND;
      case EVENTUAL_POOL -> code == ErrorCode.UNSUPPORTED;
    };
  }

  public void judge(Failure failure) {
    KvException cause = failure.cause();
    boolean isAnswer = cause.code() == ErrorCode.CONDITION_FAILED;
    if (!isAnswer && !isAllowed(failure)) {
      String what = "%s failed although a majority is up: %s, %s, %s";
      world
          .invariants()
          .broken(
              what.formatted(failure.call(), cause.code(), cause.outcome(), cause.getMessage()),
              cause);
    }
  }
}
