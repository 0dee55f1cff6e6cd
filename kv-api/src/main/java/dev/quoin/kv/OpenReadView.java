package dev.quoin.kv;

/**
 * A {@link ReadView} that its caller ends; see {@link Kv#openView}. Until it is closed or its
 * lifetime is over, it keeps old data on disk, and takes one of the store's places for snapshots.
 */
public interface OpenReadView extends ReadView, AutoCloseable {
  /**
   * Ends the view, after which its reads throw {@link IllegalStateException}. Calling this again
   * has no effect. It does not fail if the store is unreachable.
   */
  @Override
  void close();
}
