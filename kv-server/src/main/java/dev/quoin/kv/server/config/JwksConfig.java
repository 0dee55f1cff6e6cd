package dev.quoin.kv.server.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a node fetches the keys that verify tokens ({@code quoin.security.tokens.jwks}). Immutable.
 *
 * @param url the URL of a JSON Web Key Set; HTTPS, or HTTP for a loopback host
 * @param ca a PEM file with the CAs of the server, or null to use the JVM's trust store
 * @param bearerFile a file with a bearer token for the server, or null to send none
 * @param refresh how often the keys are fetched
 * @param timeout how long one fetch may take
 */
public record JwksConfig(
    URI url, @Nullable Path ca, @Nullable Path bearerFile, Duration refresh, Duration timeout) {
  private static final String EXPECTED =
      "an https:// URL without a user name; http:// is allowed only for localhost, 127.0.0.1 and [::1]";

  /** Only literals, because DNS could point any other name elsewhere. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|\\[::1]");

  /** Throws INVALID_ARGUMENT if the URL would let others on the network replace the keys. */
  public JwksConfig {
    if (!isAllowed(url)) {
      throw Settings.error("invalid JWKS URL (expected: " + EXPECTED + ")");
    }
  }

  private static boolean isAllowed(URI url) {
    return url.getHost() != null
        && url.getUserInfo() == null
        && url.getPort() <= 65535
        && ("https".equalsIgnoreCase(url.getScheme())
            || ("http".equalsIgnoreCase(url.getScheme())
                && LOOPBACK.matcher(url.getHost()).matches()));
  }

  /** Returns null if the block has no URL. */
  static @Nullable JwksConfig read(Settings settings) {
    String url = settings.text("url").strip();
    Path ca = settings.text("ca").isEmpty() ? null : settings.path("ca");
    Path bearer = settings.text("bearer-file").isEmpty() ? null : settings.path("bearer-file");
    Duration refresh = settings.duration("refresh", Duration.ofSeconds(1), Duration.ofDays(1));
    Duration timeout = settings.duration("timeout", Duration.ofMillis(100), Duration.ofMinutes(1));
    settings.rejectUnknown();
    if (url.isEmpty() && ca == null && bearer == null) {
      return null;
    }
    try {
      URI parsed = new URI(url);
      if (isAllowed(parsed)) {
        return new JwksConfig(parsed, ca, bearer, refresh, timeout);
      }
    } catch (URISyntaxException e) {
      // Reported below.
    }
    throw settings.unexpected("url", EXPECTED);
  }
}
