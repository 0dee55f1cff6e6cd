package dev.quoin.kv.cluster;

import dev.quoin.kv.spi.internal.Internal;

/**
 * The result of comparing the replicas of one shard.
 *
 * @param detail a sentence for the operator, or an empty string if the replicas are equal
 */
@Internal
public record Verdict(Kind kind, String detail) {
  /** What the comparison has found. */
  public enum Kind {
    EQUAL,
    /** No difference was found, but not every replica was compared completely. */
    INCOMPLETE,
    /** A minority differs, and is being rebuilt. */
    REBUILDING,
    /** The replicas differ, and nothing is discarded because no majority agrees. */
    UNDECIDED
  }
}
