package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.text.PercentEncoding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The decoded target of an HTTP request: its path segments and query parameters. */
record RequestTarget(List<Bytes> path, Map<String, Bytes> parameters) {
  private static final String SCHEME = "http://";

  /** Parses the target of a request line, in which each char represents one byte. */
  static RequestTarget parse(String uri) {
    String from = uri;
    if (uri.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      int slash = uri.indexOf('/', SCHEME.length());
      from = slash < 0 ? "/" : uri.substring(slash);
    }
    if (!from.startsWith("/")) {
      throw HttpException.badRequest(
          "request target: " + shown(uri) + " (expected: a path that starts with /)");
    }
    int mark = from.indexOf('?');
    List<Bytes> path = new ArrayList<>();
    for (String part : from.substring(1, mark < 0 ? from.length() : mark).split("/", -1)) {
      path.add(decode(part, false));
    }
    return new RequestTarget(path, mark < 0 ? Map.of() : parameters(from.substring(mark + 1)));
  }

  private static Map<String, Bytes> parameters(String query) {
    Map<String, Bytes> parameters = new LinkedHashMap<>();
    for (String parameter : query.split("&", -1)) {
      int equals = parameter.indexOf('=');
      String name = equals < 0 ? parameter : parameter.substring(0, equals);
      Bytes value = equals < 0 ? Bytes.EMPTY : decode(parameter.substring(equals + 1), true);
      if (!name.isEmpty() && parameters.put(name, value) != null) {
        throw HttpException.badRequest("duplicate parameter " + shown(name));
      }
    }
    return parameters;
  }

  /** Escapes text from a request for use in an error message. */
  static String shown(String text) {
    return decode(text.replace("%", "%25"), false).toString();
  }

  @Nullable Bytes parameter(String name) {
    return parameters.get(name);
  }

  private static Bytes decode(String text, boolean isQuery) {
    try {
      return PercentEncoding.decode(text, isQuery);
    } catch (IllegalArgumentException e) {
      throw HttpException.badRequest(String.valueOf(e.getMessage()));
    }
  }
}
