package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Objects;

/** Keyspaces themselves. */
final class KeyspaceCalls {
  private KeyspaceCalls() {}

  static Next list(HttpCall call) {
    return Next.ask(
        new Request.ListKeyspaces(),
        Response.Names.class,
        names ->
            Answer.json(
                HttpResponseStatus.OK,
                Answer.JSON,
                json -> {
                  json.writeArrayFieldStart("keyspaces");
                  for (String name : names.names()) {
                    json.writeString(name);
                  }
                  json.writeEndArray();
                }));
  }

  private static final int MAX_SHARDS = 4096;

  static Next create(HttpCall call) {
    String pool = Objects.requireNonNullElse(call.text("pool"), "");
    RouteRule rule = RouteRule.parse(Objects.requireNonNullElse(call.text("route"), "whole"));
    return make(new Request.CreateKeyspace(call.keyspace(), pool, rule));
  }

  /** Its name stands where that of a keyspace does. */
  static Next createPool(HttpCall call) {
    PoolMode mode = PoolMode.of(Objects.requireNonNullElse(call.text("mode"), "raft"));
    String engine = Objects.requireNonNullElse(call.text("engine"), "");
    int shards = call.number("shards", 0, MAX_SHARDS);
    return make(new Request.CreatePool(call.keyspace(), mode, shards, engine));
  }

  private static Next make(Request request) {
    return new Next.Ask(
        request,
        response -> {
          if (response instanceof Response.Done) {
            return Answer.of(HttpResponseStatus.CREATED);
          }
          return response instanceof Response.Failed failed
                  && failed.code() == ErrorCode.CONDITION_FAILED
              ? Problem.of(HttpResponseStatus.CONFLICT, failed.toException())
              : Problem.of(response);
        });
  }

  static Next drop(HttpCall call) {
    return Next.ask(
        new Request.DropKeyspace(call.keyspace()),
        Response.Done.class,
        done -> Answer.of(HttpResponseStatus.NO_CONTENT));
  }
}
