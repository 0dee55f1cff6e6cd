package dev.quoin.kv.client;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A shard whose replicas may be as stale as a read's token allows. */
final class FakeGroup {
  private final long number;
  private final MemoryNode state = MemoryNode.withStoppedClock();
  private final Map<Bytes, TreeMap<Long, Entry>> history = new HashMap<>();
  private long latest;

  FakeGroup(long number) {
    this.number = number;
  }

  /** Executes a request as the leader, and records the history of each key. */
  Response executeOnLeader(RequestContext context, Request request) {
    Response response = state.execute(context, request);
    if (request instanceof Request.Put put && response instanceof Response.Written written) {
      latest = Math.max(latest, written.version().index());
      history
          .computeIfAbsent(put.key(), key -> new TreeMap<>())
          .put(written.version().index(), new Entry(put.key(), put.value(), written.version()));
    }
    boolean returnsToken = context.readToken() != null && !(response instanceof Response.Failed);
    return returnsToken && latest > 0 ? seen(response, latest) : response;
  }

  /** Reads from a replica at a random index that is at least the token's. */
  Response readFromReplica(RequestContext context, Request read, SplittableRandom random) {
    long minIndex = ReadToken.decode(context.readToken()).index(number);
    long index = random.nextLong(minIndex, latest + 1);
    List<Entry> found =
        read.keys().stream()
            .map(key -> history.getOrDefault(key, new TreeMap<>()).floorEntry(index))
            .filter(Objects::nonNull)
            .map(Map.Entry::getValue)
            .toList();
    Response response =
        read instanceof Request.GetAll
            ? new Response.Entries(found)
            : new Response.Found(found.isEmpty() ? null : found.get(0));

    return index == 0 ? response : seen(response, index);
  }

  private Response seen(Response response, long index) {
    return new Response.Seen(response, new ReadToken(Map.of(number, index)).encode());
  }
}
