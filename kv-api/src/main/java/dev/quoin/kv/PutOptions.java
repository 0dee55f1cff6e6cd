package dev.quoin.kv;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Immutable options for a put: its condition, expiry and acknowledgement level. For example, {@code
 * PutOptions.ifAbsent().expiresAfter(Duration.ofMinutes(5))}.
 */
public final class PutOptions {
  /** Options for an unconditional put of an entry that never expires. */
  public static final PutOptions ALWAYS = new PutOptions(null, false, Expiry.NEVER, null);

  private static final PutOptions IF_ABSENT = new PutOptions(null, true, Expiry.NEVER, null);

  private final @Nullable Version ifVersion;
  private final boolean ifAbsent;
  private final Expiry expiry;
  private final @Nullable Acknowledgement acknowledgement;

  private PutOptions(
      @Nullable Version ifVersion,
      boolean ifAbsent,
      Expiry expiry,
      @Nullable Acknowledgement acknowledgement) {
    this.ifVersion = ifVersion;
    this.ifAbsent = ifAbsent;
    this.expiry = expiry;
    this.acknowledgement = acknowledgement;
  }

  /** Returns options that write only if the entry exists and has the given version. */
  public static PutOptions ifVersion(Version version) {
    return new PutOptions(Objects.requireNonNull(version, "version"), false, Expiry.NEVER, null);
  }

  /** Returns options that write only if the key is absent. */
  public static PutOptions ifAbsent() {
    return IF_ABSENT;
  }

  /**
   * Returns a copy of these options with the given time to live.
   *
   * @throws IllegalArgumentException if {@code time} is zero or negative
   */
  public PutOptions expiresAfter(Duration time) {
    return expires(Expiry.after(time));
  }

  /** Returns a copy of these options that expires the entry at the given instant. */
  public PutOptions expiresAt(Instant moment) {
    return expires(Expiry.at(moment));
  }

  /** Returns a copy of these options with the given expiry. */
  public PutOptions expires(Expiry newExpiry) {
    return new PutOptions(
        ifVersion, ifAbsent, Objects.requireNonNull(newExpiry, "expiry"), acknowledgement);
  }

  /** Returns a copy of these options with the given acknowledgement level. */
  public PutOptions acknowledged(Acknowledgement level) {
    return new PutOptions(ifVersion, ifAbsent, expiry, Objects.requireNonNull(level, "level"));
  }

  /** Returns the acknowledgement level, or {@code null} for the pool's default. */
  public @Nullable Acknowledgement acknowledgement() {
    return acknowledgement;
  }

  /** Returns the version that the entry must have, or {@code null} if none is required. */
  public @Nullable Version expectedVersion() {
    return ifVersion;
  }

  /** Returns whether the put requires the key to be absent. */
  public boolean mustBeAbsent() {
    return ifAbsent;
  }

  /** Returns the expiry of the written entry, which is {@link Expiry#NEVER} by default. */
  public Expiry expiry() {
    return expiry;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PutOptions that
        && ifAbsent == that.ifAbsent
        && Objects.equals(ifVersion, that.ifVersion)
        && Objects.equals(expiry, that.expiry)
        && acknowledgement == that.acknowledgement;
  }

  @Override
  public int hashCode() {
    return Objects.hash(ifVersion, ifAbsent, expiry, acknowledgement);
  }

  @Override
  public String toString() {
    return "PutOptions["
        + (ifAbsent ? "if absent" : ifVersion == null ? "always" : "if version " + ifVersion)
        + (expiry.equals(Expiry.NEVER) ? "" : ", expires " + expiry)
        + (acknowledgement == null ? "" : ", " + acknowledgement)
        + "]";
  }
}
