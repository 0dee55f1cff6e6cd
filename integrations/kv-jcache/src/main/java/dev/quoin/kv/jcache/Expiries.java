package dev.quoin.kv.jcache;

import dev.quoin.kv.Expiry;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.function.Supplier;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;

/**
 * Translates the decisions of an {@link ExpiryPolicy}. The default replaces {@link
 * EternalExpiryPolicy}.
 */
record Expiries(ExpiryPolicy policy, Expiry byDefault) {
  /** The expiry for a duration of zero. */
  static final Expiry IMMEDIATE = Expiry.at(Instant.EPOCH);

  private static final Set<Class<?>> UNIFORM_POLICIES =
      Set.of(EternalExpiryPolicy.class, ModifiedExpiryPolicy.class, TouchedExpiryPolicy.class);

  Expiry forCreation() {
    return policy instanceof EternalExpiryPolicy
        ? byDefault
        : translate(policy::getExpiryForCreation, Expiry.NEVER);
  }

  Expiry forUpdate() {
    return policy instanceof EternalExpiryPolicy
        ? byDefault
        : translate(policy::getExpiryForUpdate, Expiry.KEPT);
  }

  Expiry forAccess() {
    return translate(policy::getExpiryForAccess, Expiry.KEPT);
  }

  /** Returns whether a read may have to write a new expiry. */
  boolean mayChangeOnAccess() {
    return !(policy instanceof EternalExpiryPolicy
        || policy instanceof CreatedExpiryPolicy
        || policy instanceof ModifiedExpiryPolicy);
  }

  /** Returns whether a put has the same expiry whether or not the key exists. */
  boolean isUniform() {
    return UNIFORM_POLICIES.contains(policy.getClass()) && !forCreation().equals(IMMEDIATE);
  }

  /** The specification requires a default if the policy fails. */
  private static Expiry translate(
      Supplier<javax.cache.expiry.Duration> decision, Expiry otherwise) {
    javax.cache.expiry.Duration duration;
    try {
      duration = decision.get();
    } catch (RuntimeException e) {
      Resources.LOG.log(Level.WARNING, "The expiry policy failed", e);
      return otherwise;
    }
    if (duration == null) {
      return otherwise;
    } else if (duration.isEternal()) {
      return Expiry.NEVER;
    }
    long millis = duration.getTimeUnit().toMillis(duration.getDurationAmount());
    return millis == 0 ? IMMEDIATE : Expiry.after(Duration.ofMillis(millis));
  }
}
