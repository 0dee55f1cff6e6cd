package dev.quoin.kv.tck.history;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.Operation.Delete;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import dev.quoin.kv.tck.history.Step.Effect;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts the calls on one key into {@link Step}s, the constraints on a linearization.
 *
 * @param ranks the rank of each version of the key, from 1
 * @param versionOf returns the version of a put, or null if no call revealed it
 */
record Steps(Map<Version, Integer> ranks, Function<Put, @Nullable Version> versionOf) {
  /** A constraint on the state of the key, and the highest rank at which it can hold. */
  private record Constraint(IntPredicate needs, int last) {
    static final Constraint NOTHING = new Constraint(state -> true, Integer.MAX_VALUE);
    static final Constraint ABSENT =
        new Constraint(state -> state == Step.ABSENT, Integer.MAX_VALUE);
    static final Constraint PRESENT =
        new Constraint(state -> state != Step.ABSENT, Integer.MAX_VALUE);

    static Constraint at(int rank) {
      return new Constraint(state -> state == rank, rank);
    }

    /** Returns the opposite constraint, for a write whose condition failed. */
    Constraint broken() {
      return new Constraint(needs.negate(), Integer.MAX_VALUE);
    }
  }

  /** Returns the step for a call, or empty if the call does not constrain the order. */
  Optional<Step> of(Operation operation) {
    if (operation.call() instanceof Read read) {
      return read.consistency() == Consistency.LINEARIZABLE
          ? Optional.of(step(operation, found(read.found()), Effect.NONE, 0))
          : Optional.empty();
    }
    if (operation.call() instanceof Put put) {
      Constraint condition =
          put.options().mustBeAbsent()
              ? Constraint.ABSENT
              : unchanged(put.options().expectedVersion());
      return write(operation, put.fate(), condition, Effect.PUT, rank(versionOf.apply(put)));
    }
    if (operation.call() instanceof Delete delete) {
      Constraint condition = unchanged(delete.options().expectedVersion());
      if (delete.fate() == Fate.DONE && delete.existed() != null) {
        return delete.existed()
            ? Optional.of(
                step(
                    operation,
                    condition.equals(Constraint.NOTHING) ? Constraint.PRESENT : condition,
                    Effect.REMOVE,
                    0))
            : Optional.of(step(operation, Constraint.ABSENT, Effect.NONE, 0));
      }
      return write(operation, delete.fate(), condition, Effect.REMOVE, 0);
    }
    throw new IllegalStateException("call: " + operation.call());
  }

  private Optional<Step> write(
      Operation operation, Fate fate, Constraint condition, Effect effect, int rank) {
    return switch (fate) {
      case DONE, IN_DOUBT -> Optional.of(step(operation, condition, effect, rank));
      case NOT_APPLIED -> Optional.empty();
      case REFUSED -> Optional.of(step(operation, condition.broken(), Effect.NONE, 0));
    };
  }

  private static Step step(Operation operation, Constraint constraint, Effect effect, int rank) {
    return new Step(
        operation,
        operation.beganNanos(),
        operation.endedNanos(),
        constraint.needs,
        constraint.last,
        effect,
        rank);
  }

  /**
   * Returns the step for a call whose result and timing are ignored. A write may still take effect
   * at any time, and keeps its rank if its version is known.
   */
  Optional<Step> free(Operation operation) {
    Effect effect = of(operation).map(Step::effect).orElse(Effect.NONE);
    int rank = operation.call() instanceof Put put ? rank(versionOf.apply(put)) : 0;
    return effect == Effect.NONE
        ? Optional.empty()
        : Optional.of(
            new Step(
                operation,
                Long.MIN_VALUE,
                Operation.NEVER,
                Constraint.NOTHING.needs,
                Constraint.NOTHING.last,
                effect,
                rank));
  }

  private Constraint found(@Nullable Entry entry) {
    return entry == null ? Constraint.ABSENT : Constraint.at(rank(entry.version()));
  }

  private Constraint unchanged(@Nullable Version expected) {
    return expected == null
        ? Constraint.NOTHING
        : Constraint.at(ranks.getOrDefault(expected, Step.UNKNOWN));
  }

  private int rank(@Nullable Version version) {
    return version == null ? 0 : ranks.getOrDefault(version, 0);
  }
}
