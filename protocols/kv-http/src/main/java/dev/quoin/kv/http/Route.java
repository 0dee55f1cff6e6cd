package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * An HTTP endpoint. GET routes also serve HEAD.
 *
 * @param path the path template, with variables in braces
 * @param parameters the accepted query parameters
 */
record Route(
    HttpMethod method,
    String path,
    Set<String> parameters,
    Function<HttpCall, NextAction> handler) {

  boolean matches(List<Bytes> parts) {
    String[] template = path.substring(1).split("/", -1);
    if (template.length != parts.size()) {
      return false;
    }
    for (int i = 0; i < template.length; i++) {
      if (!template[i].startsWith("{") && !parts.get(i).equals(Bytes.utf8(template[i]))) {
        return false;
      }
    }
    return true;
  }

  boolean accepts(HttpMethod requested) {
    return method.equals(requested)
        || (method.equals(HttpMethod.GET) && requested.equals(HttpMethod.HEAD));
  }
}
