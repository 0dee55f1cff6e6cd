package dev.quoin.kv;

import org.jspecify.annotations.Nullable;

/**
 * Says which part of a key is its <em>route</em>, which determines its shard. Immutable.
 *
 * <p>Keys with the same route are always in one shard, so a batch may contain them all, and a scan
 * within one route reads one shard. A batch with different routes fails with {@link
 * ErrorCode#CROSS_SHARD} in every kind of store, so that an application behaves the same with any
 * number of shards.
 *
 * @see Kv#createKeyspace
 */
public final class Route {
  private final String text;

  private Route(String text) {
    this.text = text;
  }

  /** Gives all keys the same route. Any batch is allowed, but the keyspace uses only one shard. */
  public static Route single() {
    return new Route("single");
  }

  /** Routes by the whole key. This spreads keys most evenly, but limits a batch to one key. */
  public static Route whole() {
    return new Route("whole");
  }

  /**
   * Routes by the text between the first <code>{</code> and the next <code>}</code>, as Redis
   * Cluster does. A key without such a tag is routed whole.
   */
  public static Route tag() {
    return new Route("tag");
  }

  /**
   * Routes by a prefix of fixed length. A shorter key is routed whole.
   *
   * @param bytes the length, from 1 to 480; {@link Kv#createKeyspace} rejects any other
   */
  public static Route prefix(int bytes) {
    return new Route("prefix:" + bytes);
  }

  /**
   * Routes by the first component of a {@linkplain TupleCodec tuple key}, whatever its length. A
   * key that does not start with a tuple's component is routed whole.
   */
  public static Route tuple() {
    return new Route("tuple");
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Route route && text.equals(route.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /** Returns the route as {@code kv keyspace create --route} takes it, such as {@code prefix:8}. */
  @Override
  public String toString() {
    return text;
  }
}
