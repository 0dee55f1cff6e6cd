package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Objects;

/** The endpoints that list, create and drop keyspaces, and create pools. */
final class KeyspaceCalls {
  private static final int MAX_SHARDS = 4096;

  private KeyspaceCalls() {}

  static NextAction list(HttpCall call) {
    return NextAction.send(
        new Request.ListKeyspaces(/* mayLag= */ true),
        Response.Names.class,
        names ->
            HttpReply.json(
                HttpResponseStatus.OK,
                HttpReply.JSON,
                json -> {
                  json.writeArrayPropertyStart("keyspaces");
                  for (String name : names.names()) {
                    json.writeString(name);
                  }
                  json.writeEndArray();
                }));
  }

  static NextAction create(HttpCall call) {
    String pool = Objects.requireNonNullElse(call.text("pool"), "");
    RouteRule rule = RouteRule.parse(Objects.requireNonNullElse(call.text("route"), "tag"));
    return sendCreate(new Request.CreateKeyspace(call.keyspace(), pool, rule));
  }

  /** Creates a pool. Its name is at the same position in the path as a keyspace name. */
  static NextAction createPool(HttpCall call) {
    PoolMode mode = PoolMode.of(Objects.requireNonNullElse(call.text("mode"), "raft"));
    String engine = Objects.requireNonNullElse(call.text("engine"), "");
    int shards = call.number("shards", 0, MAX_SHARDS);
    return sendCreate(new Request.CreatePool(call.keyspace(), mode, shards, engine));
  }

  private static NextAction sendCreate(Request request) {
    return new NextAction.Call(
        request,
        response -> {
          if (response instanceof Response.Done) {
            return HttpReply.of(HttpResponseStatus.CREATED);
          }
          return response instanceof Response.Failed failed
                  && failed.code() == ErrorCode.CONDITION_FAILED
              ? Problem.of(HttpResponseStatus.CONFLICT, failed.toException())
              : Problem.of(response);
        });
  }

  static NextAction drop(HttpCall call) {
    return NextAction.send(
        new Request.DropKeyspace(call.keyspace()),
        Response.Done.class,
        done -> HttpReply.of(HttpResponseStatus.NO_CONTENT));
  }
}
