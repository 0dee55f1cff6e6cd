package dev.quoin.kv.transport.grpc.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.tls.TlsFailure;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.mapping.ProtoService;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Turns a failed connection attempt into an exception with a one-line explanation. If the server
 * speaks another protocol, the only evidence is the hex dump of its first five bytes in Netty's
 * error message.
 */
final class ConnectFailure {
  private static final Pattern FIRST_BYTES =
      Pattern.compile("not SETTINGS\\. Hex dump for first 5 bytes: ([0-9a-f]{10})");

  private ConnectFailure() {}

  static KvException of(Endpoint endpoint, Status status, @Nullable Metadata trailers) {
    KvException reported = StatusMapping.read(trailers);
    if (reported != null) {
      return reported;
    }
    Throwable cause = status.getCause();
    String bytes = firstBytes(cause);
    if (bytes != null) {
      return refused(
          ErrorCode.UNSUPPORTED,
          endpoint + " responded with " + protocolName(bytes) + " instead of plaintext gRPC",
          cause);
    }
    SSLException tls = find(cause, SSLException.class);
    if (tls != null) {
      return refused(ErrorCode.UNSUPPORTED, endpoint + " " + TlsFailure.describe(tls), cause);
    }
    // gRPC reports both refusals as UNAVAILABLE, and keeps their cause only in the description.
    String description = String.valueOf(status.getDescription());
    if (description.contains("HTTP_1_1_REQUIRED") || description.contains("Failed ALPN")) {
      return refused(
          ErrorCode.UNSUPPORTED,
          endpoint
              + " does not speak gRPC; use the node's gRPC port, or the netty transport for its"
              + " native port: "
              + StatusMapping.describe(status),
          cause);
    }
    return switch (status.getCode()) {
      case UNIMPLEMENTED ->
          refused(
              ErrorCode.UNSUPPORTED,
              endpoint
                  + " speaks HTTP/2 but does not offer the gRPC service "
                  + ProtoService.KV.name(),
              cause);
      case UNKNOWN, INTERNAL ->
          refused(
              ErrorCode.UNSUPPORTED,
              endpoint + " does not speak gRPC: " + StatusMapping.describe(status),
              cause);
      case RESOURCE_EXHAUSTED ->
          refused(
              ErrorCode.OVERLOADED,
              endpoint + " is not accepting more connections: " + StatusMapping.describe(status),
              cause);
      default -> unavailable(endpoint, status);
    };
  }

  private static KvException unavailable(Endpoint endpoint, Status status) {
    Throwable cause = status.getCause();
    if (find(cause, UnknownHostException.class) != null) {
      return refused(ErrorCode.UNAVAILABLE, endpoint + ": unknown host", cause);
    }
    if (find(cause, ConnectException.class) != null) {
      return refused(ErrorCode.UNAVAILABLE, endpoint + ": connection refused", cause);
    }
    String description = String.valueOf(status.getDescription());
    if (description.contains("closed for unknown reason")
        || description.contains("closed before")) {
      return refused(
          ErrorCode.UNAVAILABLE,
          endpoint
              + " closed the connection without responding; check that the node is running and that"
              + " this is its gRPC port",
          cause);
    }
    return refused(ErrorCode.UNAVAILABLE, endpoint + ": " + StatusMapping.describe(status), cause);
  }

  private static KvException refused(ErrorCode code, String message, @Nullable Throwable cause) {
    return new KvException(code, Outcome.NOT_APPLIED, message, cause);
  }

  private static @Nullable String firstBytes(@Nullable Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      Matcher matcher = FIRST_BYTES.matcher(String.valueOf(t.getMessage()));
      if (matcher.find()) {
        return matcher.group(1);
      }
    }
    return null;
  }

  private static String protocolName(String bytes) {
    if (bytes.startsWith("15030") || bytes.startsWith("16030")) {
      return "TLS";
    }
    if (bytes.equals("485454502f")) {
      return "HTTP/1";
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < bytes.length(); i += 2) {
      char c = (char) Integer.parseInt(bytes, i, i + 2, 16);
      text.append(c >= ' ' && c < 127 ? c : '.');
    }
    return "an unknown protocol (starting with '" + text + "')";
  }

  private static <T extends Throwable> @Nullable T find(
      @Nullable Throwable failure, Class<T> type) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (type.isInstance(t)) {
        return type.cast(t);
      }
    }
    return null;
  }
}
