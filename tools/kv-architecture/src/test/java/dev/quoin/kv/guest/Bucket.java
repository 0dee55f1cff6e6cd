package dev.quoin.kv.guest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** As much of an S3 bucket as backups need. It checks no signatures. */
final class Bucket implements HttpHandler {
  static final String NAME = "shop";

  private final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath().replaceFirst("^/" + NAME + "/?", "");
    try (exchange) {
      switch (exchange.getRequestMethod()) {
        case "PUT" -> {
          objects.put(key, exchange.getRequestBody().readAllBytes());
          exchange.getResponseHeaders().set("ETag", "tag");
          exchange.sendResponseHeaders(200, -1);
        }
        case "DELETE" -> {
          objects.remove(key);
          exchange.sendResponseHeaders(204, -1);
        }
        default -> {
          byte[] body =
              key.isEmpty() ? list(exchange.getRequestURI().getQuery()) : objects.get(key);
          exchange.sendResponseHeaders(body == null ? 404 : 200, 0);
          exchange
              .getResponseBody()
              .write(body == null ? "<Error><Code>NoSuchKey</Code></Error>".getBytes(UTF_8) : body);
        }
      }
    }
  }

  private byte[] list(String query) {
    String prefix = query.replaceFirst(".*prefix=([^&]*).*", "$1");
    return objects.entrySet().stream()
        .filter(object -> object.getKey().startsWith(prefix))
        .map(object ->
            "<Contents><Key>%s</Key><Size>%s</Size></Contents>"
                .formatted(object.getKey(), object.getValue().length))
        .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"))
        .getBytes(UTF_8);
  }
}
