package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@link Request.Update} does to an entry. Immutable. */
public sealed interface Edit {
  /**
   * Adds to a number that is there as decimal text, or to 0; the expiry stays.
   *
   * @param delta what is added
   */
  record Increment(long delta) implements Edit {
    /** The longest decimal text of 64 bits. */
    private static final int MAX_DIGITS = 20;

    /**
     * Returns what the entry becomes.
     *
     * @param key the key, for messages
     * @param value what is there, or null
     * @throws KvException CONDITION_FAILED if that is no number; TOO_LARGE if the sum has more than
     *     64 bits
     */
    public long addTo(Bytes key, @Nullable Bytes value) {
      Long number = value == null ? Long.valueOf(0) : number(value);
      if (number == null) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "key %s: the value is no integer in decimal (expected: one of 64 bits)".formatted(key));
      }
      long sum = number + delta;
      if (((number ^ sum) & (delta ^ sum)) < 0) {
        throw KvException.notApplied(
            ErrorCode.TOO_LARGE,
            "key %s: %s and %s make more than 64 bits (expected: a sum that fits)"
                .formatted(key, number, delta));
      }
      return sum;
    }

    /** One number has one form: without a plus sign, leading zeros or blanks. */
    private static @Nullable Long number(Bytes value) {
      if (value.isEmpty() || value.length() > MAX_DIGITS) {
        return null;
      }
      String text = value.toUtf8();
      try {
        long number = Long.parseLong(text);
        return Long.toString(number).equals(text) ? number : null;
      } catch (NumberFormatException e) {
        return null;
      }
    }
  }

  /**
   * Adds bytes to the end of the value; the expiry stays.
   *
   * @param suffix the bytes
   */
  record Append(Bytes suffix) implements Edit {
    /** Refuses null where it arises. */
    public Append {
      Objects.requireNonNull(suffix, "suffix");
    }
  }

  /**
   * Changes when the entry expires, if there is one.
   *
   * @param expiry when it does from now on
   * @param when under which condition
   */
  record Expire(Expiry expiry, When when) implements Edit {
    /** Refuses null where it arises. */
    public Expire {
      Objects.requireNonNull(expiry, "expiry");
      Objects.requireNonNull(when, "when");
    }
  }

  /**
   * Acts on a lease in the keyspace and shard of the key. An entry that a lease owns is absent once
   * the lease is over, so one write renews any number of entries. Allowed only as a part of {@link
   * Request.Transact}; the result is the number of {@link Response.Updated}.
   *
   * @param id the lease: a positive number that its client draws at random
   * @param millis how long the lease lasts from now; 0 ends it
   */
  record Lease(Action action, long id, long millis) implements Edit {
    /** About 35 years, so that no sum of times overflows. */
    private static final long MAX_MILLIS = 1L << 40;

    /** What is done. */
    public enum Action {
      /**
       * Makes the lease the owner of the entry, and starts or renews it. Returns a number that
       * tells this shard's record of the lease from others; or 0, with the entry removed, if it is
       * over.
       */
      ATTACH(0),
      /**
       * Renews or ends the lease. Returns the number as for {@link #ATTACH}, or 0 if it was over.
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

      /** Returns the number that stands for it in protocols and logs. */
      public int number() {
        return number;
      }

      /** Returns the action of a number, or throws an IllegalArgumentException. */
      public static Action of(int number) {
        for (Action action : values()) {
          if (action.number == number) {
            return action;
          }
        }
        throw new IllegalArgumentException("action on a lease: " + number + " (expected: 0 to 3)");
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

    /** Returns whether this starts something, as opposed to continuing or ending it. */
    public boolean starts() {
      return action == Action.ATTACH || action == Action.TOKEN;
    }
  }

  /** What must hold for the expiry that an entry has. The order is stable. */
  enum When {
    /** Nothing. */
    ALWAYS,
    /** It stays. */
    IF_NONE,
    /** It expires. */
    IF_ANY,
    /** It expires earlier than it is to. */
    IF_LATER,
    /** It expires later than it is to, or stays. */
    IF_EARLIER
  }

  /** The descriptor of each kind of edit. Not part of the SPI: it may change in any release. */
  enum Type {
    INCREMENT(Increment.class, Feature.UPDATES, true),
    APPEND(Append.class, Feature.UPDATES, true),
    EXPIRE(Expire.class, Feature.UPDATES, false),
    LEASE(Lease.class, Feature.LEASES, false);

    private static final Map<Class<?>, Type> BY_CLASS =
        Stream.of(values()).collect(Collectors.toMap(type -> type.record, type -> type));

    private final Class<? extends Edit> record;
    private final Feature feature;
    private final boolean revealsValue;

    Type(Class<? extends Edit> record, Feature feature, boolean revealsValue) {
      this.record = record;
      this.feature = feature;
      this.revealsValue = revealsValue;
    }

    public static Type of(Edit edit) {
      return Objects.requireNonNull(BY_CLASS.get(edit.getClass()));
    }

    Feature feature() {
      return feature;
    }

    /**
     * Returns whether the response depends on the value, so that the edit needs read permission.
     */
    public boolean revealsValue() {
      return revealsValue;
    }
  }
}
