package dev.quoin.kv.core.operation;

import dev.quoin.kv.spi.codec.BinaryReader;
import java.util.stream.Stream;

/**
 * A Raft group's part in the split of a pool. A parent passes through {@link #TRACKING}, {@link
 * #DRAINING} and {@link #SEALED}, in this order. A child starts as {@link #FILLING}. The numbers
 * are persisted and must not change.
 */
public enum ShardRole {
  /** Takes no part in a split. */
  SERVING(0),
  /** Serves, and records the keys that change, so that they can be copied again. */
  TRACKING(1),
  /** Like {@link #TRACKING}, but aborts new transactions that span groups. */
  DRAINING(2),
  /** Rejects reads and writes. It still serves its change history and its decisions. */
  SEALED(3),
  /** Accepts only the rows of its parent. */
  FILLING(4);

  private final int number;

  ShardRole(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  public static ShardRole read(BinaryReader in) {
    int number = in.number("role", 0, values().length - 1);
    return Stream.of(values()).filter(role -> role.number == number).findFirst().orElseThrow();
  }

  /** Returns whether the group executes the requests of clients. */
  public boolean serves() {
    return this != SEALED && this != FILLING;
  }

  /** Returns whether the group is a parent, which records the keys that change. */
  public boolean tracks() {
    return this != SERVING && this != FILLING;
  }
}
