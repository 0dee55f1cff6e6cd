package dev.quoin.kv.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.JwksConfig;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * Token keys from a JWKS URL. Fetches run on the scheduler, one at a time, and a failed one leaves
 * the keys as they were. A node starts even while the issuer is down, with the keys that it last
 * saved.
 */
final class FetchedKeys implements KeySource {
  private static final System.Logger LOG = System.getLogger(Tokens.class.getName());

  /** The pause before a retry, and before a fetch that an unauthenticated client can cause. */
  static final Duration MIN_PAUSE = Duration.ofSeconds(5);

  /** The number of logins that may wait for one fetch. */
  static final int MAX_WAITING = 1_000;

  private final JwksConfig config;
  private final Platform platform;
  private final JwksClient client;
  private final SavedCopy copy;
  private volatile TokenKeys keys = new TokenKeys("", List.of());

  private volatile boolean isLoaded;
  private volatile long fetchedNanos;

  /** The keys before the last change. One that is gone is revoked, and cannot be a new key. */
  @GuardedBy("this")
  private TokenKeys previous = keys;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> latest;

  @GuardedBy("this")
  private long endedNanos;

  @GuardedBy("this")
  private int waiting;

  @GuardedBy("this")
  private boolean changed;

  @GuardedBy("this")
  private @Nullable String lastError;

  /** Throws INVALID_ARGUMENT if the CA file or the bearer file is unusable. */
  FetchedKeys(JwksConfig config, SavedCopy copy, Platform platform) {
    this.config = config;
    this.platform = platform;
    this.client = new JwksClient(config, platform);
    this.copy = copy;
    this.fetchedNanos = platform.clock().nanos();
    SavedCopy.Confirmed saved = copy.load();
    if (saved != null && saved.content().toUtf8().startsWith(firstLine())) {
      try {
        keys = TokenKeys.published(saved.content().toUtf8().substring(firstLine().length()));
        fetchedNanos = saved.nanos(platform.clock());
        isLoaded = true;
      } catch (JoseException e) {
        LOG.log(Level.WARNING, "ignoring the saved token keys", e);
      }
    }
  }

  /** Starts the saved copy, so that a node with another URL does not trust the old provider. */
  private String firstLine() {
    return config.url() + "\n";
  }

  @Override
  public Duration age() {
    return Duration.ofNanos(platform.clock().nanos() - fetchedNanos);
  }

  @Override
  public synchronized boolean isStale() {
    return lastError != null && age().compareTo(config.refresh()) > 0;
  }

  @Override
  public TokenKeys keys() {
    return keys;
  }

  @Override
  public boolean isLoaded() {
    return isLoaded;
  }

  @Override
  public @Nullable Tls tls() {
    return client.tls();
  }

  @Override
  public synchronized boolean refresh() {
    boolean retries = lastError != null && config.refresh().compareTo(MIN_PAUSE) > 0;
    var _ = fetchAfter(retries ? MIN_PAUSE : config.refresh());
    boolean result = changed;
    changed = false;
    return result;
  }

  @Override
  public synchronized CompletableFuture<Void> catchUp(TokenKeys tried, @Nullable String keyId) {
    if (!tried.content().equals(keys.content())) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> fetch = fetchAfter(MIN_PAUSE);
    boolean isRevoked = keyId != null && previous.hasCandidate(keyId);
    if (fetch.isDone() && lastError == null && !isRevoked) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "the node does not have the token's key, and fetches keys at most every %s seconds; try again"
                  .formatted(MIN_PAUSE.toSeconds())));
    }
    if (!fetch.isDone() && waiting++ >= MAX_WAITING) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(
              ErrorCode.OVERLOADED, "too many logins are waiting for token keys; try again later"));
    }
    return fetch;
  }

  /** Returns the latest fetch, after starting a new one if it ended at least {@code pause} ago. */
  private synchronized CompletableFuture<Void> fetchAfter(Duration pause) {
    if (latest != null
        && (!latest.isDone() || platform.clock().nanos() - endedNanos < pause.toNanos())) {
      return latest;
    }
    CompletableFuture<Void> fetch = new CompletableFuture<>();
    latest = fetch;
    waiting = 0;
    platform.scheduler().execute(() -> run(fetch));
    return fetch;
  }

  /** Completes the future outside the lock, because that verifies the waiting tokens. */
  private void run(CompletableFuture<Void> fetch) {
    try {
      accept(client.fetch());
      fetch.complete(null);
    } catch (IOException | RuntimeException e) {
      reject(String.valueOf(e.getMessage()));
      // The client is not authenticated, so only the log has the URL and the reason.
      fetch.completeExceptionally(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "the node does not have the token's key and cannot fetch keys from"
                  + " quoin.security.tokens.jwks.url; try again, or see the node's log"));
    }
  }

  private synchronized void accept(TokenKeys found) {
    endedNanos = platform.clock().nanos();
    boolean differs = !found.content().equals(keys.content());
    previous = differs ? keys : previous;
    fetchedNanos = endedNanos;
    copy.save(Bytes.utf8(firstLine() + found.content()));
    keys = found;
    isLoaded = true;
    changed |= differs;
    if (differs && found.keys().isEmpty()) {
      LOG.log(
          Level.WARNING,
          "{0} has no usable public key (expected: RSA of at least 2048 bits, P-256 or Ed25519);"
              + " all tokens are rejected until one is added",
          config.url());
    } else if (differs || lastError != null) {
      LOG.log(Level.INFO, "fetched the token keys from {0}", config.url());
    }
    lastError = null;
  }

  private synchronized void reject(String reason) {
    endedNanos = platform.clock().nanos();
    if (!reason.equals(lastError)) {
      LOG.log(
          Level.WARNING,
          "cannot fetch the token keys from {0}, so {1}: {2}",
          config.url(),
          keys.keys().isEmpty() ? "tokens are rejected" : "the previous keys stay in use",
          reason);
    }
    lastError = reason;
  }
}
