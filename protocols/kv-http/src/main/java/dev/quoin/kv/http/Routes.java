package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.transport.NodeProbe;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** The routing table, which {@code openapi.json} documents. */
final class Routes {
  private static final String KEYSPACES = "/v1/keyspaces";
  private static final String KEYSPACE = KEYSPACES + "/{keyspace}";
  private static final String ENTRIES = KEYSPACE + "/entries";
  private static final String ENTRY = ENTRIES + "/{key}";

  private final List<Route> all;

  Routes(NodeProbe node) {
    OpsEndpoints ops = new OpsEndpoints(node);
    all =
        List.of(
            route(HttpMethod.GET, ENTRY, EntryCalls::get, "consistency", "timeout"),
            route(HttpMethod.PUT, ENTRY, EntryCalls::put, "ttl", "ack", "timeout"),
            route(HttpMethod.DELETE, ENTRY, EntryCalls::delete, "ack", "timeout"),
            route(
                HttpMethod.GET,
                ENTRIES,
                EntryPage::get,
                "prefix",
                "from",
                "to",
                "limit",
                "reverse",
                "consistency",
                "timeout"),
            route(
                HttpMethod.GET,
                KEYSPACE + "/changes",
                WatchCall::get,
                "prefix",
                "from",
                "to",
                "token",
                "previous"),
            route(HttpMethod.POST, KEYSPACE + "/batch", BatchCall::post, "timeout"),
            route(HttpMethod.POST, "/v1/transactions", TransactionCall::post, "timeout"),
            route(HttpMethod.GET, KEYSPACES, KeyspaceCalls::list, "timeout"),
            route(HttpMethod.PUT, KEYSPACE, KeyspaceCalls::create, "pool", "route", "timeout"),
            route(HttpMethod.DELETE, KEYSPACE, KeyspaceCalls::drop, "timeout"),
            route(
                HttpMethod.PUT,
                "/v1/pools/{pool}",
                KeyspaceCalls::createPool,
                "mode",
                "shards",
                "engine",
                "timeout"),
            route(HttpMethod.GET, "/v1/cluster", ClusterCall::get, "timeout"),
            route(HttpMethod.GET, "/", ConsolePages::home),
            route(HttpMethod.GET, ConsolePages.PATH, ConsolePages::page),
            route(HttpMethod.GET, ConsolePages.PATH + "/{file}", ConsolePages::file),
            route(HttpMethod.GET, "/livez", call -> OpsEndpoints.alive()),
            route(HttpMethod.GET, "/readyz", call -> ops.ready()),
            route(HttpMethod.GET, "/metrics", call -> ops.metrics()),
            route(HttpMethod.GET, "/openapi.json", call -> OpsEndpoints.description()));
  }

  private static Route route(
      HttpMethod method,
      String path,
      Function<HttpCall, NextAction> handler,
      String... parameters) {
    return new Route(method, path, Set.of(parameters), handler);
  }

  List<Route> all() {
    return all;
  }

  /** Routes a call to its handler, or rejects it with a {@link dev.quoin.kv.KvException}. */
  NextAction begin(HttpCall call) {
    Set<String> methods = new TreeSet<>();
    for (Route route : all) {
      if (route.matches(call.target().path())) {
        if (route.accepts(call.head().method())) {
          checkParameters(route, call);
          return route.handler().apply(call);
        }
        methods.add(route.method().name());
        if (route.method().equals(HttpMethod.GET)) {
          methods.add(HttpMethod.HEAD.name());
        }
      }
    }
    if (methods.isEmpty()) {
      throw new HttpException(
          HttpResponseStatus.NOT_FOUND,
          ErrorCode.NOT_FOUND,
          "no such path; see /openapi.json for the API, and encode / in a key as %2F");
    }
    String allowed = String.join(", ", methods);
    throw new HttpException(
        HttpResponseStatus.METHOD_NOT_ALLOWED,
        ErrorCode.UNSUPPORTED,
        "method: " + call.head().method() + " (expected: " + allowed + ")",
        Map.of("Allow", allowed));
  }

  private static void checkParameters(Route route, HttpCall call) {
    for (String name : call.target().parameters().keySet()) {
      if (!route.parameters().contains(name)) {
        throw HttpException.badRequest(
            "unknown parameter "
                + RequestTarget.shown(name)
                + " (expected: "
                + new TreeSet<>(route.parameters())
                + ")");
      }
    }
  }
}
