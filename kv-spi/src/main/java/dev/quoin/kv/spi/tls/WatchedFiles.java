package dev.quoin.kv.spi.tls;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The PEM files of a {@link Tls}, which are reloaded when they change. Thread-safe. */
final class WatchedFiles {
  private static final Logger LOG = System.getLogger(Tls.class.getName());
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);
  private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(14);
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private final TlsFiles files;
  private final Platform platform;
  private volatile TlsMaterial material;

  // Accessed only by the reload task, which never runs concurrently with itself.
  private TlsContent content;
  private @Nullable String lastError;
  private @Nullable Instant expiresAt;
  private long warnedMillis;

  private WatchedFiles(TlsFiles files, Platform platform) {
    this.files = files;
    this.platform = platform;
    this.content = TlsContent.read(files, platform.files());
    this.material = content.parse(files);
    this.expiresAt = content.expiresAt(files);
    warnIfExpiring();
  }

  static WatchedFiles open(TlsFiles files, Platform platform) {
    WatchedFiles watched = new WatchedFiles(files, platform);
    watch(platform.scheduler(), new WeakReference<>(watched));
    return watched;
  }

  TlsFiles paths() {
    return files;
  }

  TlsMaterial material() {
    return material;
  }

  /** Schedules reloads until the instance is garbage collected, so that it needs no closing. */
  private static void watch(Scheduler scheduler, WeakReference<WatchedFiles> watched) {
    scheduler.schedule(
        () -> {
          WatchedFiles tls = watched.get();
          if (tls != null) {
            tls.reload();
            watch(scheduler, watched);
          }
        },
        RELOAD_INTERVAL);
  }

  private void reload() {
    try {
      TlsContent found = TlsContent.read(files, platform.files());
      if (!found.equals(content)) {
        material = found.parse(files);
        content = found;
        expiresAt = found.expiresAt(files);
        LOG.log(
            Level.INFO,
            "reloaded the certificates, which now apply to new connections: {0}",
            files);
      }
      lastError = null;
      warnIfExpiring();
    } catch (RuntimeException e) {
      String why = String.valueOf(e.getMessage());
      if (!why.equals(lastError)) {
        lastError = why;
        LOG.log(
            Level.WARNING,
            "cannot reload the certificates, so the previous ones stay in use: {0}",
            why);
      }
    }
  }

  /** Logs a daily warning if the local certificate expires soon, as peers will then reject it. */
  private void warnIfExpiring() {
    long now = platform.clock().wallMillis();
    if (expiresAt != null
        && expiresAt.toEpochMilli() - now < EXPIRY_WARNING_PERIOD.toMillis()
        && now - warnedMillis > WARNING_INTERVAL.toMillis()) {
      warnedMillis = now;
      LOG.log(
          Level.WARNING,
          "the certificate in {0} is valid until {1}; replace the file, no restart is needed",
          files.certificate(),
          expiresAt);
    }
  }

  void checkValidity() {
    Path file = files.certificate();
    if (file == null) {
      return;
    }
    Instant now = Instant.ofEpochMilli(platform.clock().wallMillis());
    X509Certificate local =
        Pem.certificates(
            file, TlsContent.read(files, platform.files()).certificate().toByteArray())[0];
    if (now.isAfter(local.getNotAfter().toInstant())
        || now.isBefore(local.getNotBefore().toInstant())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the certificate in %s is not valid now, only from %s to %s; replace it"
              .formatted(file, local.getNotBefore().toInstant(), local.getNotAfter().toInstant()));
    }
  }
}
