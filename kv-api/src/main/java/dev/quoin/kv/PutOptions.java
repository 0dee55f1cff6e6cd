package dev.quoin.kv;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Under which condition a put is to happen, and when the entry expires. Immutable. */
public final class PutOptions {
  /** Put, whatever is there; the entry stays. */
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

  /** Returns options under which a put happens only if the entry still has this version. */
  public static PutOptions ifVersion(Version version) {
    return new PutOptions(Objects.requireNonNull(version, "version"), false, Expiry.NEVER, null);
  }

  /** Returns options under which a put happens only if the key has no value. */
  public static PutOptions ifAbsent() {
    return IF_ABSENT;
  }

  /** Returns the same condition, for an entry that is absent so long after the put. */
  public PutOptions expiresAfter(Duration time) {
    return expires(Expiry.after(time));
  }

  /** Returns the same condition, for an entry that is absent from this moment on. */
  public PutOptions expiresAt(Instant moment) {
    return expires(Expiry.at(moment));
  }

  /** Returns the same condition, for an entry with this expiry. */
  public PutOptions expires(Expiry other) {
    return new PutOptions(
        ifVersion, ifAbsent, Objects.requireNonNull(other, "expiry"), acknowledgement);
  }

  /** Returns the same options for a put that so many replicas have when it is acknowledged. */
  public PutOptions acknowledged(Acknowledgement by) {
    return new PutOptions(ifVersion, ifAbsent, expiry, Objects.requireNonNull(by, "by"));
  }

  /** Returns who must have the write when it is acknowledged, or null for the pool's default. */
  public @Nullable Acknowledgement acknowledgement() {
    return acknowledgement;
  }

  /** Returns the version the entry must have, or {@code null} if none is asked for. */
  public @Nullable Version expectedVersion() {
    return ifVersion;
  }

  /** Returns whether the key must have no value. */
  public boolean mustBeAbsent() {
    return ifAbsent;
  }

  /** Returns when the entry expires. */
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
