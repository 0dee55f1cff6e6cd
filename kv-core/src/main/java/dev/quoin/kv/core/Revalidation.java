package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One {@link Request.Revalidate}: the query for each group, and the response. Its token is a {@link
 * WatchToken}, which is valid only for the same history, keyspace and groups.
 *
 * @param history identifies the cluster
 */
@Internal
public record Revalidation(
    Request.Revalidate request, long history, int keyspace, List<Long> groups) {
  /** The response for a keyspace that does not exist, of which a cache may keep nothing. */
  public static final Response.Invalidated NOTHING =
      new Response.Invalidated(Bytes.EMPTY, List.of(), List.of(), true);

  /** The size of the keys above which clearing the cache is cheaper. */
  private static final int MAX_KEY_BYTES = 2 << 20;

  /** Returns the smallest range that includes all ranges of the request. */
  public static KeyRange span(Request.Revalidate request) {
    return request.ranges().stream()
        .reduce((a, b) -> new KeyRange(outer(a.from(), b.from(), -1), outer(a.to(), b.to(), 1)))
        .orElse(KeyRange.all());
  }

  private static @Nullable Bytes outer(@Nullable Bytes one, @Nullable Bytes other, int direction) {
    if (one == null || other == null) {
      return null;
    }
    return Integer.signum(one.compareTo(other)) == direction ? one : other;
  }

  /** Returns the query for each of the {@link #groups}. */
  public List<Query.ReadKeys> queries() {
    WatchToken token = WatchToken.decode(request.token());
    boolean isValid =
        token.keyspace() == keyspace
            && token.positions().history() == history
            && groups.stream().allMatch(group -> token.positions().index(group) != 0);
    KeyRange span = span(request);
    return groups.stream()
        .map(group -> isValid ? token.positions().index(group) : Query.ReadChanges.NOW)
        .map(from -> new Query.ReadKeys(keyspace, span, from, MAX_KEY_BYTES / groups.size()))
        .toList();
  }

  /** Combines the results of the {@link #queries}. */
  public Response.Invalidated respond(List<Query.ReadKeys.Keys> results) {
    Map<Long, Long> positions = new TreeMap<>();
    List<Bytes> keys = new ArrayList<>();
    boolean all = false;
    for (int i = 0; i < results.size(); i++) {
      positions.put(groups.get(i), results.get(i).position());
      all |= results.get(i).keys() == null;
      keys.addAll(Objects.requireNonNullElse(results.get(i).keys(), List.of()));
    }
    keys.removeIf(key -> request.ranges().stream().noneMatch(range -> range.contains(key)));
    Bytes token = new WatchToken(keyspace, new ReadToken(positions).withHistory(history)).encode();
    return new Response.Invalidated(token, request.ranges(), all ? List.of() : keys, all);
  }
}
