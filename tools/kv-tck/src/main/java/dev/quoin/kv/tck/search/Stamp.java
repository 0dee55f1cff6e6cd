package dev.quoin.kv.tck.search;

import dev.quoin.kv.Version;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The version of one write. The store chooses it, so the model accepts the first one that it sees,
 * provided that it exceeds the earlier versions of the key.
 */
public final class Stamp {
  /** The versions of the key that the store has revealed, in ascending order. */
  private final NavigableSet<Version> revealed;

  private final @Nullable Version floor;
  private @Nullable Version version;

  Stamp(NavigableSet<Version> revealed) {
    this.revealed = revealed;
    this.floor = revealed.isEmpty() ? null : revealed.last();
  }

  /** Returns the version, or null if the store has not revealed it yet. */
  @Nullable Version version() {
    return version;
  }

  public boolean allows(Version found) {
    return version != null ? version.equals(found) : floor == null || found.compareTo(floor) > 0;
  }

  /** Like {@link #allows}, but requires the same version from then on. */
  boolean learn(Version found) {
    if (!allows(found)) {
      return false;
    }
    version = found;
    revealed.add(found);
    return true;
  }

  Expected expected() {
    return new Expected(toString(), actual -> actual instanceof Version found && learn(found));
  }

  @Override
  public String toString() {
    return version != null ? version.toString() : floor == null ? "any" : ">" + floor;
  }
}
