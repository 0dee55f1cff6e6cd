package dev.quoin.kv.tck.search;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.concurrent.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A store under test, which starts empty, and the means to operate it. The default methods suit a
 * store that has no such operation.
 */
public interface Stack extends AutoCloseable {
  /** The keyspace that a cluster should spread by hash tag. Writes create all others. */
  String SPREAD = "spread";

  /** The keyspaces that programs use. */
  List<String> KEYSPACES = List.of("first", "second", SPREAD);

  /** Returns the store. It may be another instance after {@link #reopen} or {@link #restore}. */
  Kv kv();

  /** Returns the wall time in milliseconds since 1970. */
  long nowMillis();

  /**
   * Returns by how much the store's time during a step may differ from {@link #nowMillis} at the
   * start of that step. With zero, expiry is checked to the millisecond.
   */
  long clockToleranceMillis();

  /** Advances the time. */
  default void advance(Duration time) {}

  /**
   * Makes the time advance within the following calls, up to a wall time. A stack whose calls take
   * time anyway need not do anything.
   */
  default void tickUntil(long millis) {}

  /** Gives background work, such as expiry and eviction, an opportunity to run. */
  void idle();

  /** Waits for an asynchronous call, and returns its result or throws its failure. */
  default <T extends @Nullable Object> T await(CompletableFuture<T> call) {
    return Futures.join(call);
  }

  /**
   * Returns options, as close to {@code wanted} as possible, with which the next read is current.
   */
  default ReadOptions prepareRead(Consistency wanted) {
    return ReadOptions.of(wanted);
  }

  /** Stops the store and its client, and starts them again. */
  void reopen();

  /** Compacts the engines. */
  default void compact() {}

  /** Takes a backup, and replaces the store with one that is restored from it. */
  default void restore() {}

  /** Starts to double the number of shards. */
  default void split() {}

  @Override
  void close();
}
