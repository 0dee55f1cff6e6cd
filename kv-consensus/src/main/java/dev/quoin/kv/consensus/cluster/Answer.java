package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.spi.internal.annotation.Internal;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;

/** The response of one or more shards, and the log positions that it reflects. */
@Internal
public record Answer(Response response, ReadToken seen) {
  /** Wraps a response that depends on no shard's log. */
  public static Answer of(Response response) {
    return new Answer(response, ReadToken.NOTHING);
  }
}
