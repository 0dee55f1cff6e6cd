package dev.quoin.kv.internal.status;

import java.util.Locale;
import java.util.Map;

/**
 * The health of one replica, as its node judges it. Routing, leadership, repair, readiness and the
 * status reports all act on it. The ordinals and the names are sent between processes.
 */
public enum ReplicaHealth {
  /** It applies what its group commits. */
  HEALTHY,

  /** It has no leader, does not vote yet, or is fetching a snapshot. That ends by itself. */
  CATCHING_UP,

  /** It makes no progress, for example because its disk hangs or it cannot fetch a snapshot. */
  STALLED,

  /** Some of its data failed a checksum. */
  DAMAGED,

  /** Its disk has no space for committed entries. */
  FULL;

  private static final String PREFIX = "replica_health_";

  /** Returns whether the other replicas should serve in its place, and operators should know. */
  public boolean isSick() {
    return this != HEALTHY && this != CATCHING_UP;
  }

  /** Returns the state for people, such as "catching up". */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Returns the state with this ordinal. One that a later release adds counts as stalled. */
  public static ReplicaHealth of(long ordinal) {
    return ordinal >= 0 && ordinal < values().length ? values()[(int) ordinal] : STALLED;
  }

  /** Adds the state of a group's replica to the facts of its node, unless it is healthy. */
  public void write(long group, Map<String, String> facts) {
    if (this != HEALTHY) {
      facts.put(PREFIX + group, text());
    }
  }

  /** Reverses {@link #write}. A replica without such a fact is healthy. */
  public static ReplicaHealth read(long group, Map<String, String> facts) {
    String text = facts.getOrDefault(PREFIX + group, HEALTHY.text());
    for (ReplicaHealth health : values()) {
      if (health.text().equals(text)) {
        return health;
      }
    }
    return STALLED;
  }
}
