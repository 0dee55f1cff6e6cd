package dev.quoin.kv.spi.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;

/**
 * Marks the gets whose results a transaction's commit will validate, so that a stale one costs only
 * another attempt. A cluster's client then saves the quorum round of a linearizable read.
 *
 * <p>The mark is the identity of {@link #OPTIONS}. Every other store, and every stage that does not
 * look for it, sees a linearizable read.
 */
public final class ValidatedReads {
  /** Equal to any other linearizable options, but not the same object. */
  public static final ReadOptions OPTIONS = ReadOptions.of(Consistency.LINEARIZABLE);

  /**
   * A leader has applied every write that it has acknowledged, and at this level it also waits for
   * locked keys.
   */
  private static final ReadOptions UNCONFIRMED = ReadOptions.of(Consistency.SEQUENTIAL);

  /** A transaction that can fetch a key in case it is needed. */
  public interface Prefetcher {
    /**
     * Reads {@code key} like a get. If that takes a request, the request also fetches {@code
     * extra}, which counts as read only once the function asks for it.
     */
    void readWith(String keyspace, Bytes key, Bytes extra);
  }

  private ValidatedReads() {}

  /** Returns whether a request has the mark. */
  @SuppressWarnings("ReferenceEquality") // The identity is the mark.
  public static boolean isMarked(Request request) {
    return request instanceof Request.Get get
        ? get.options() == OPTIONS
        : request instanceof Request.GetAll all && all.options() == OPTIONS;
  }

  /** Returns what to send instead of a request to the presumed leader of its only Raft shard. */
  public static Request forLeader(Request request) {
    if (!isMarked(request)) {
      return request;
    } else if (request instanceof Request.GetAll all) {
      return new Request.GetAll(all.keyspace(), all.keys(), UNCONFIRMED);
    }
    Request.Get get = (Request.Get) request;
    return new Request.Get(get.keyspace(), get.key(), UNCONFIRMED);
  }
}
