package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A read-modify-write operation that {@link Request.Update} applies to an entry. Immutable. */
public sealed interface Edit {
  /**
   * Adds to a value that is a decimal integer, and keeps the expiry. A missing entry counts as 0.
   *
   * @param delta the amount to add, which may be negative
   */
  record Increment(long delta) implements Edit {
    /**
     * Returns the sum of the current value and the delta.
     *
     * @param key the key, for error messages
     * @param value the current value, or null if the entry is absent
     * @throws KvException CONDITION_FAILED if the value is not a 64-bit decimal integer; TOO_LARGE
     *     if the sum overflows
     */
    public long addTo(Bytes key, @Nullable Bytes value) {
      long number = CounterValue.parse(key, value);
      long sum = number + delta;
      if (((number ^ sum) & (delta ^ sum)) < 0) {
        throw KvException.notApplied(
            ErrorCode.TOO_LARGE,
            "key %s: adding %s and %s overflows 64 bits".formatted(key, number, delta));
      }
      return sum;
    }
  }

  /**
   * Appends bytes to the value, and keeps the expiry. A missing entry counts as empty.
   *
   * @param suffix the bytes to append
   */
  record Append(Bytes suffix) implements Edit {
    /** Rejects a null suffix. */
    public Append {
      Objects.requireNonNull(suffix, "suffix");
    }
  }

  /**
   * Changes the expiry of an entry. Has no effect if the entry is absent.
   *
   * @param expiry the new expiry
   * @param when the condition on the current expiry
   */
  record Expire(Expiry expiry, When when) implements Edit {
    /** Rejects null arguments. */
    public Expire {
      Objects.requireNonNull(expiry, "expiry");
      Objects.requireNonNull(when, "when");
    }
  }

  /**
   * Operates on a lease in the keyspace and shard of the key. An entry that a lease owns is absent
   * once the lease has ended, so one write renews any number of entries. Allowed only as a part of
   * {@link Request.Transact}. The result is in {@link Response.Updated#number}.
   *
   * @param action the operation
   * @param id the lease's id: a positive number that the client chooses at random
   * @param millis how long the lease lasts from now; 0 ends it. A cluster adds a margin for clock
   *     skew
   */
  record Lease(Action action, long id, long millis) implements Edit {
    /** About 35 years, so that adding it to a time cannot overflow. */
    private static final long MAX_MILLIS = 1L << 40;

    /** The operations on a lease. */
    public enum Action {
      /**
       * Makes the lease the owner of the entry, and starts or renews the lease. Returns a nonzero
       * number that identifies this shard's record of the lease. If the lease has ended, deletes
       * the entry and returns 0.
       */
      ATTACH(0),
      /**
       * Renews or ends the lease. Returns as {@link #ATTACH} does, or 0 if it had already ended.
       */
      RENEW(1),
      /** Removes the entry if the lease owns it. Returns 1 if it did, and otherwise 0. */
      RELEASE(2),
      /**
       * Returns a fencing token: the store's time in microseconds since 1970, and greater than
       * every earlier token of this keyspace and shard.
       */
      TOKEN(3);

      private final int number;

      Action(int number) {
        this.number = number;
      }

      /** Returns the number that represents this action in protocols and in the replication log. */
      public int number() {
        return number;
      }

      /** Returns the action with the given number, or throws an IllegalArgumentException. */
      public static Action of(int number) {
        for (Action action : values()) {
          if (action.number == number) {
            return action;
          }
        }
        throw new IllegalArgumentException("lease action: " + number + " (expected: 0 to 3)");
      }
    }

    /** Rejects an id or a time out of range with an IllegalArgumentException. */
    public Lease {
      Objects.requireNonNull(action, "action");
      if (id < 1 || millis < 0 || millis > MAX_MILLIS) {
        throw new IllegalArgumentException(
            "lease %s for %s ms (expected: an id >= 1, and 0 to %s ms)"
                .formatted(id, millis, MAX_MILLIS));
      }
    }

    /** Returns whether the action may create state: true for ATTACH and TOKEN. */
    public boolean starts() {
      return action == Action.ATTACH || action == Action.TOKEN;
    }
  }

  /** The condition under which {@link Expire} changes an expiry. The ordinals are stable. */
  enum When {
    /** Unconditionally. */
    ALWAYS,
    /** Only if the entry has no expiry. */
    IF_NONE,
    /** Only if the entry has an expiry. */
    IF_ANY,
    /** Only if the entry has an expiry, and the new expiry is later or is "never". */
    IF_LATER,
    /** Only if the new expiry is earlier than the current one; no expiry counts as latest. */
    IF_EARLIER
  }

  /** The descriptor of each kind of edit. */
  @Internal
  enum Type {
    INCREMENT(Increment.class, true),
    APPEND(Append.class, true),
    EXPIRE(Expire.class, false),
    LEASE(Lease.class, false);

    private static final Map<Class<?>, Type> BY_CLASS =
        Stream.of(values()).collect(Collectors.toMap(type -> type.record, type -> type));

    private final Class<? extends Edit> record;
    private final boolean revealsValue;

    Type(Class<? extends Edit> record, boolean revealsValue) {
      this.record = record;
      this.revealsValue = revealsValue;
    }

    public static Type of(Edit edit) {
      return Objects.requireNonNull(BY_CLASS.get(edit.getClass()));
    }

    /** Returns the size of the edit's variable-length fields. */
    static int payloadBytes(Edit edit) {
      return switch (of(edit)) {
        case APPEND -> ((Append) edit).suffix().length();
        case INCREMENT, EXPIRE, LEASE -> 0;
      };
    }

    /**
     * Returns whether the response depends on the value, so that the edit needs read permission.
     */
    public boolean revealsValue() {
      return revealsValue;
    }
  }
}
