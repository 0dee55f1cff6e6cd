package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;

/** The results of requests on a keyspace that does not exist. */
public final class EmptyKeyspace {
  private EmptyKeyspace() {}

  /**
   * Returns the response to a request that does not create the keyspace.
   *
   * @param keyLimitBytes the key limit that the keyspace would have if a write had created it
   */
  public static Response respond(Request request, int keyLimitBytes) {
    if (request.isWrite()) {
      return write(request, keyLimitBytes).toResponse(request);
    }
    checkKeys(request, keyLimitBytes);
    return Query.of(0, request).execute(null, 0, () -> {});
  }

  private static void checkKeys(Request request, int keyLimitBytes) {
    for (Bytes key : request.keys()) {
      Arguments.checkKey(String.valueOf(request.keyspace()), key, keyLimitBytes);
    }
  }

  /** Returns the result of a write that does not create the keyspace, such as a delete. */
  public static Result write(Request request, int keyLimitBytes) {
    checkKeys(request, keyLimitBytes);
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
