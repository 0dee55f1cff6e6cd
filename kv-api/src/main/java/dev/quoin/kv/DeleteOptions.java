package dev.quoin.kv;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Immutable options for a delete: its condition and its acknowledgement level. */
public final class DeleteOptions {
  /** Options for an unconditional delete. */
  public static final DeleteOptions ALWAYS = new DeleteOptions(null, null);

  private final @Nullable Version ifVersion;

  private final @Nullable Acknowledgement acknowledgement;

  private DeleteOptions(@Nullable Version ifVersion, @Nullable Acknowledgement acknowledgement) {
    this.ifVersion = ifVersion;
    this.acknowledgement = acknowledgement;
  }

  /** Returns options that delete the entry only if it exists and has the given version. */
  public static DeleteOptions ifVersion(Version version) {
    return new DeleteOptions(Objects.requireNonNull(version, "version"), null);
  }

  /** Returns a copy of these options with the given acknowledgement level. */
  public DeleteOptions acknowledged(Acknowledgement level) {
    return new DeleteOptions(ifVersion, Objects.requireNonNull(level, "level"));
  }

  /** Returns the acknowledgement level, or {@code null} for the pool's default. */
  public @Nullable Acknowledgement acknowledgement() {
    return acknowledgement;
  }

  /** Returns the version that the entry must have, or {@code null} for an unconditional delete. */
  public @Nullable Version expectedVersion() {
    return ifVersion;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DeleteOptions that
        && Objects.equals(ifVersion, that.ifVersion)
        && acknowledgement == that.acknowledgement;
  }

  @Override
  public int hashCode() {
    return Objects.hash(ifVersion, acknowledgement);
  }

  @Override
  public String toString() {
    return "DeleteOptions["
        + (ifVersion == null ? "always" : "if version " + ifVersion)
        + (acknowledgement == null ? "" : ", " + acknowledgement)
        + "]";
  }
}
