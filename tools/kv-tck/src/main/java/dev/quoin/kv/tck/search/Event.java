package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A change that watches should deliver. */
public final class Event {
  final long commit;

  /** The entry that was written, or null if one was removed. */
  private final @Nullable Stored written;

  final boolean isExpiry;

  /** The values that the change may report as replaced; several if a commit repeats the key. */
  private final List<Bytes> previous;

  /** Whether the store may omit the change, because a later write has superseded it. */
  boolean isOptional;

  /** Whether a delete may have removed the expired entry before the store noticed the expiry. */
  boolean mayBeDelete;

  /** Whether the change replaces a value, which a watch that asks for it must get. */
  boolean hasPrevious;

  /** The time before which the store need not have delivered the change. */
  long dueMillis;

  Event(long commit, @Nullable Stored written, boolean isExpiry, List<Bytes> previous) {
    this.commit = commit;
    this.written = written;
    this.isExpiry = isExpiry;
    this.previous = List.copyOf(previous);
  }

  boolean matches(Change change, boolean withPrevious) {
    if (!previous.containsAll(change.previous().stream().toList())
        || (withPrevious
            && hasPrevious
            && change.previous().isEmpty()
            && (change.isExpiry() || !isExpiry))) {
      return false;
    } else if (written == null) {
      return change.value().isEmpty() && (change.isExpiry() == isExpiry || mayBeDelete);
    }
    return change.value().equals(Optional.of(written.value()))
        && !change.isExpiry()
        && written.stamp().allows(change.version());
  }

  @Override
  public String toString() {
    String what =
        written != null
            ? "put " + Step.show(written.value()) + "@" + written.stamp()
            : isExpiry ? "expiry" : "delete";
    return (isOptional ? "optional " : "") + what + " of " + Step.show(previous);
  }
}
