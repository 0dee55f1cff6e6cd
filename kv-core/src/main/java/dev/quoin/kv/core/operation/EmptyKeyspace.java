package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.EngineLimits;

/** The results of requests on a keyspace that does not exist. */
public final class EmptyKeyspace {
  private EmptyKeyspace() {}

  /** Returns the response to a request that does not create the keyspace. */
  public static Response respond(Request request) {
    if (request.isWrite()) {
      return write(request).toResponse(request);
    }
    checkKeys(request);
    return Query.of(0, request).execute(null, 0, () -> {});
  }

  private static void checkKeys(Request request) {
    for (Bytes key : RequestType.keys(request)) {
      checkKey(String.valueOf(request.keyspace()), key);
    }
  }

  /** Rejects a key that the keyspace would reject if a write had created it. */
  public static void checkKey(String keyspace, Bytes key) {
    Arguments.checkKey(keyspace, key, EngineLimits.GUARANTEED_KEY_BYTES);
  }

  /** Returns the result of a write that does not create the keyspace, such as a delete. */
  public static Result write(Request request) {
    checkKeys(request);
    return switch (request) {
      case Request.Update _ -> new Result.Updated(null, 0);
      case Request.WriteAll all -> WriteAllOperation.noneExecuted(all);
      case Request.Delete delete ->
          delete.options().expectedVersion() == null
              ? new Result.Deleted(0, false)
              : new Result.ConditionFailed(null);
      default -> new Result.Deleted(0, false);
    };
  }
}
