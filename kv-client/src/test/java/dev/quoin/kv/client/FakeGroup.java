package dev.quoin.kv.client;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A shard whose replicas are all as old as a read lets them be. */
final class FakeGroup {
  private final long number;
  private final MemoryNode state = new MemoryNode();
  private final Map<Bytes, TreeMap<Long, Entry>> history = new HashMap<>();
  private long latest;

  FakeGroup(long number) {
    this.number = number;
  }

  /** Does what its leader does. */
  Response lead(RequestContext context, Request request) {
    Response response = state.execute(context, request);
    if (request instanceof Request.Put put && response instanceof Response.Written written) {
      latest = Math.max(latest, written.version().index());
      history
          .computeIfAbsent(put.key(), key -> new TreeMap<>())
          .put(written.version().index(), new Entry(put.key(), put.value(), written.version()));
    }
    boolean wantsToKnow = context.readToken() != null && !(response instanceof Response.Failed);
    return wantsToKnow && latest > 0 ? seen(response, latest) : response;
  }

  /** Reads as a replica that has seen what the token says and perhaps more. */
  Response attach(RequestContext context, Request.Get get, SplittableRandom random) {
    long least = ReadToken.decode(context.readToken()).index(number);
    long index = random.nextLong(least, latest + 1);
    Map.Entry<Long, Entry> found =
        history.getOrDefault(get.key(), new TreeMap<>()).floorEntry(index);
    Response response =
        found == null ? Response.Found.NOTHING : new Response.Found(found.getValue());
    return index == 0 ? response : seen(response, index);
  }

  private Response seen(Response response, long index) {
    return new Response.Seen(response, new ReadToken(Map.of(number, index)).encode());
  }
}
