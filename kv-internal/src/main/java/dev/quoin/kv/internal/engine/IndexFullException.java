package dev.quoin.kv.internal.engine;

/**
 * The cause of a {@code NO_SPACE} for new keys that exceed the memory budget. It tells the layers
 * above an engine that freeing disk space would not help.
 */
public final class IndexFullException extends Exception {
  private static final long serialVersionUID = 1;

  /** Creates an exception without a stack trace, which the failure that it causes already has. */
  public IndexFullException() {
    super("the index has reached its memory limit", null, false, false);
  }
}
