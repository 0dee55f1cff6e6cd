package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.JwksConfig;
import dev.quoin.kv.server.config.TextFile;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/** Downloads a JSON Web Key Set. */
final class JwksClient {
  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern BEARER = Pattern.compile("[!-~]+");

  private record Download(int status, Bytes body) {}

  private final JwksConfig config;
  private final FileStore files;
  private final Scheduler scheduler;
  private final @Nullable Tls tls;

  /** Throws INVALID_ARGUMENT if the CA file or the bearer file is unusable. */
  JwksClient(JwksConfig config, Platform platform) {
    this.config = config;
    this.files = platform.files();
    this.scheduler = platform.scheduler();
    Path ca = config.ca();
    this.tls = ca == null ? null : Tls.open(TlsFiles.authority(ca), platform);
    var _ = request();
  }

  @Nullable Tls tls() {
    return tls;
  }

  /** Blocks for up to the timeout. The message of a failure says what to check. */
  TokenKeys fetch() throws IOException {
    // Fetches are rare, so each has its own client, which trusts the CA file as it is now.
    HttpClient client = newClient();
    Download download;
    try {
      download = download(client);
    } finally {
      client.shutdownNow();
    }
    if (download.body().length() > MAX_BYTES) {
      throw new IOException("the response is larger than 1 MiB; check the URL");
    } else if (download.status() != 200) {
      throw new IOException("HTTP " + download.status() + "; " + advice(download.status()));
    }
    try {
      return TokenKeys.published(TextFile.decode(download.body().toByteArray()));
    } catch (JoseException | RuntimeException e) {
      throw new IOException(
          "the response is not a JWKS; for an OpenID provider, use the jwks_uri in its"
              + " /.well-known/openid-configuration",
          e);
    }
  }

  /**
   * Waits for another thread, because a request's own timeout would not cover the response's body,
   * and {@code sendAsync} completes in the common pool, which the application may occupy.
   */
  private Download download(HttpClient client) throws IOException {
    HttpRequest request = request();
    FutureTask<Download> exchange =
        new FutureTask<>(() -> {
          HttpResponse<InputStream> response =
              client.send(request, HttpResponse.BodyHandlers.ofInputStream());
          try (InputStream body = response.body()) {
            return new Download(
                response.statusCode(), Bytes.copyOf(body.readNBytes(MAX_BYTES + 1)));
          }
        });
    scheduler.executeBlocking(exchange);
    try {
      return exchange.get(config.timeout().toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      // The client wraps the failure of an exchange in an exception of its own.
      Throwable thrown = Objects.requireNonNullElse(e.getCause(), e);
      throw explain(Objects.requireNonNullElse(thrown.getCause(), thrown));
    } catch (TimeoutException e) {
      throw new IOException(
          "no complete response within %s ms; check the server, the network and jwks.timeout"
              .formatted(config.timeout().toMillis()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private HttpClient newClient() {
    // Redirects stay off, because they could send the bearer token to another host.
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(config.timeout());
    return (tls == null ? builder : builder.sslContext(tls.context())).build();
  }

  private HttpRequest request() {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(config.url())
            .header("Accept", "application/jwk-set+json, application/json");
    Path file = config.bearerFile();
    return (file == null ? request : request.header("Authorization", "Bearer " + bearer(file)))
        .build();
  }

  private String bearer(Path file) {
    String setting = "quoin.security.tokens.jwks.bearer-file: ";
    String token;
    try {
      token = TextFile.decode(files.readAll(file)).strip();
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, setting + "cannot read " + file + ": " + e, e);
    }
    // The HTTP client would reject some of these too, but would quote the token in its message.
    if (!BEARER.matcher(token).matches()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          setting + file + " must contain only the token, as one word of printable ASCII");
    }
    return token;
  }

  private static String advice(int status) {
    if (status == 401 || status == 403) {
      return "set jwks.bearer-file to a file with a token that may read the keys";
    }
    return status / 100 == 3
        ? "redirects are not followed, so set jwks.url to the final URL"
        : "check the URL and the server";
  }

  private static IOException explain(Throwable failure) {
    String reason;
    if (failure instanceof SSLException) {
      reason =
          "TLS failed (%s); the server's certificate must match the host name, and its CA must be in jwks.ca or the JVM's trust store"
              .formatted(failure.getMessage());
    } else if (failure instanceof ConnectException) {
      reason = "the host is unknown or does not accept connections; check the URL and the network";
    } else {
      reason = "the connection failed (" + failure + "); check the server and the network";
    }
    return new IOException(reason, failure);
  }
}
