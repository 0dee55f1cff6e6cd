package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;

/**
 * Reports every failed call as a violation, except those that the reliability page allows when a
 * node stops or gives up a replica.
 */
final class CallFailures {
  /** What a call depends on. */
  enum Kind {
    /** A read of a snapshot, which only one replica of each shard holds. */
    SNAPSHOT,

    /** A strong write or range delete in an eventual pool, which a client cannot safely resend. */
    UNREPEATABLE_WRITE,
    OTHER
  }

  /** A call that began at {@code beganNanos} and has just failed. */
  record Failure(String call, Kind kind, long beganNanos, KvException cause) {}

  private final World world;

  /** A call may be affected if it began before this time. */
  private long disturbedUntilNanos = Long.MIN_VALUE;

  CallFailures(World world) {
    this.world = world;
  }

  /** Runs a step during which nodes stop or replicas move. */
  void whileDisturbed(Runnable step) {
    disturbedUntilNanos = Long.MAX_VALUE;
    step.run();
    disturbedUntilNanos = world.time().nanos();
  }

  void judge(Failure failure) {
    KvException cause = failure.cause();
    boolean isAllowed =
        switch (failure.kind()) {
          case SNAPSHOT ->
              cause.code() == ErrorCode.HISTORY_GONE || cause.code() == ErrorCode.UNAVAILABLE;
          case UNREPEATABLE_WRITE -> cause.outcome() != Outcome.NOT_APPLIED;
          case OTHER -> false;
        };
    boolean isAnswer = cause.code() == ErrorCode.CONDITION_FAILED;
    if (!isAnswer && !(isAllowed && failure.beganNanos() < disturbedUntilNanos)) {
      String what = "%s failed although a majority is up: %s, %s, %s";
      world
          .invariants()
          .broken(
              what.formatted(failure.call(), cause.code(), cause.outcome(), cause.getMessage()),
              cause);
    }
  }
}
