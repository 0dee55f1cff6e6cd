package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.UnsafeBytes;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Serves the static files of the web console, which loads its data through the HTTP API. */
final class ConsolePages {
  static final String PATH = "/console";

  private static final String PAGE = "index.html";
  private static final String SCRIPT = "text/javascript; charset=utf-8";

  /** Content types by file extension. */
  private static final Map<String, String> TYPES =
      Map.of(
          "html",
          "text/html; charset=utf-8",
          "css",
          "text/css; charset=utf-8",
          "js",
          SCRIPT,
          "svg",
          "image/svg+xml");

  /** The Content Security Policy: same-origin resources only, no framing and no inline scripts. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  private static final Map<String, HttpReply> FILES = new TreeMap<>();

  static {
    for (String name :
        new String[] {
          PAGE,
          "console.css",
          "icon.svg",
          "api.js",
          "bytes.js",
          "chart.js",
          "cluster.js",
          "console.js",
          "dom.js",
          "entry.js",
          "keys.js",
          "list.js",
          "notation.js",
          "stored.js",
          "value.js",
          "views.css"
        }) {
      FILES.put(name, file(name));
    }
  }

  private ConsolePages() {}

  private static HttpReply file(String name) {
    Bytes body = resource("console/" + name);
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    return HttpReply.of(HttpResponseStatus.OK, Objects.requireNonNull(type, name), body)
        .with("ETag", '"' + digest(body) + '"')
        .with("Cache-Control", "no-cache")
        .with("Content-Security-Policy", POLICY)
        .with("Referrer-Policy", "no-referrer");
  }

  /** Reads a resource of this package. */
  static Bytes resource(String name) {
    try (InputStream in = ConsolePages.class.getResourceAsStream(name)) {
      return UnsafeBytes.wrap(Objects.requireNonNull(in, name).readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }

  private static String digest(Bytes body) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(body.toByteArray());
      return Base64.getUrlEncoder().withoutPadding().encodeToString(digest).substring(0, 16);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }

  /** Redirects browsers from the root path to the console. Other clients get a 404. */
  static HttpReply home(HttpCall call) {
    String wanted = call.header(HttpHeaderNames.ACCEPT);
    if (wanted == null || !wanted.contains("text/html")) {
      throw absent();
    }
    return HttpReply.of(HttpResponseStatus.FOUND)
        .with("Location", PATH.substring(1))
        .with("Vary", "Accept");
  }

  private static HttpException absent() {
    return new HttpException(
        HttpResponseStatus.NOT_FOUND,
        ErrorCode.NOT_FOUND,
        "no such path; see /openapi.json for the API, or open " + PATH + " in a browser");
  }

  static HttpReply page(HttpCall call) {
    return reply(call, PAGE);
  }

  static HttpReply file(HttpCall call) {
    return reply(call, call.target().path().get(1).toUtf8());
  }

  private static HttpReply reply(HttpCall call, String name) {
    HttpReply file = FILES.get(name);
    if (file == null) {
      throw absent();
    }
    String tag = Objects.requireNonNull(file.headers().get("ETag"));
    String known = call.header(HttpHeaderNames.IF_NONE_MATCH);
    return known != null && known.contains(tag)
        ? HttpReply.of(HttpResponseStatus.NOT_MODIFIED).with("ETag", tag)
        : file;
  }
}
