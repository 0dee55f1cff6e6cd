package dev.quoin.kv;

import java.util.Objects;

/** Immutable options for a watch: where it starts and whether it includes previous values. */
public final class WatchOptions {
  /** Options that start at the current time and omit previous values. */
  public static final WatchOptions DEFAULT = new WatchOptions("", false);

  private final String token;
  private final boolean previous;

  private WatchOptions(String token, boolean previous) {
    this.token = token;
    this.previous = previous;
  }

  /**
   * Returns a copy of these options that resumes just after a {@link Change#token} or {@link
   * Watch#token}. A token is valid on every node of the cluster and for any range of its keyspace.
   *
   * <p>A keyspace that is dropped and created again is another keyspace, so its old tokens fail
   * with {@code NOT_FOUND}. A token from a time when the keyspace did not exist is valid for the
   * one that exists when the watch resumes, from its first write on.
   */
  public WatchOptions from(String resumeToken) {
    return new WatchOptions(Objects.requireNonNull(resumeToken, "token"), previous);
  }

  /**
   * Returns a copy of these options that requests {@link Change#previous} values.
   *
   * <p>The store records the previous values of a keyspace from when a watch asks for them, and for
   * as long as its history lets that watch continue, however long it pauses. Recording them costs
   * one extra read per write. A watch that reaches a change without a recorded value fails with
   * {@code HISTORY_GONE}, as may one that resumes from the token of a watch without this option.
   */
  public WatchOptions withPrevious() {
    return new WatchOptions(token, true);
  }

  /** Returns the token to resume after, or an empty string to start at the current time. */
  public String token() {
    return token;
  }

  /** Returns whether previous values are requested. */
  public boolean isWithPrevious() {
    return previous;
  }

  @Override
  public String toString() {
    return "WatchOptions[from "
        + (token.isEmpty() ? "now" : token)
        + (previous ? ", with previous values]" : "]");
  }
}
