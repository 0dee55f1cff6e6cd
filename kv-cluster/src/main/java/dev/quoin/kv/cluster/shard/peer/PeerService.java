package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import java.util.concurrent.CompletableFuture;

/** Handles one kind of request from other nodes. Implementations must be thread-safe. */
@FunctionalInterface
public interface PeerService {
  /**
   * Serves a request. Called on a transport thread, so it must not block.
   *
   * @param from the name of the calling node
   * @param request the request, which the service may retain
   * @return the response. A {@link dev.quoin.kv.KvException} is passed on to the caller; any other
   *     failure is reported as INTERNAL and IN_DOUBT
   */
  CompletableFuture<Bytes> serve(String from, Bytes request);
}
