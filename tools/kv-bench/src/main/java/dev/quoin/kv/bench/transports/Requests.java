package dev.quoin.kv.bench.transports;

import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import org.jspecify.annotations.Nullable;

/** Builds the requests for an operation and validates their responses. */
record Requests(Payload payload, Operation operation) {
  Request request(int key) {
    return switch (operation) {
      case GET -> new Request.Get(Kv.DEFAULT_KEYSPACE, payload.keyBytes(key), ReadOptions.DEFAULT);
      case SET ->
          new Request.Put(
              Kv.DEFAULT_KEYSPACE,
              payload.keyBytes(key),
              payload.valueBytes(key),
              PutOptions.ALWAYS);
      case ECHO -> throw new IllegalArgumentException("nodes do not support the echo operation");
    };
  }

  /** Returns an error message if the response is not the expected one, otherwise null. */
  @Nullable String problem(Response response) {
    boolean isExpected =
        operation == Operation.GET
            ? response instanceof Response.Found found
                && found.entry() != null
                && found.entry().value().length() == payload.valueLength()
            : response instanceof Response.Written;
    return isExpected ? null : "unexpected response: " + response;
  }
}
