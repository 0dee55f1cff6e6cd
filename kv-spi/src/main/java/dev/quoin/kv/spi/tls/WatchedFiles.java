package dev.quoin.kv.spi.tls;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The PEM files of a {@link Tls}, which are reloaded when they change. Thread-safe. */
final class WatchedFiles {
  private static final Logger LOG = System.getLogger(Tls.class.getName());
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private final TlsFiles files;
  private final Platform platform;
  private volatile TlsMaterial material;
  private volatile @Nullable String lastError;

  // Accessed only by the reload task, which never runs concurrently with itself.
  private TlsContent content;
  private long warnedMillis;

  private WatchedFiles(TlsFiles files, Platform platform) {
    this.files = files;
    this.platform = platform;
    this.content = TlsContent.read(files, platform.files());
    this.material = content.parse(files);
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

  boolean hasInvalidFiles() {
    return lastError != null;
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

  /** Logs a daily warning if the local chain expires soon, as peers will then reject it. */
  private void warnIfExpiring() {
    long now = platform.clock().wallMillis();
    if (now - warnedMillis <= WARNING_INTERVAL.toMillis()) {
      return;
    }
    for (LoadedCertificate each : material.certificates()) {
      if (each.isInLocalChain() && each.needsRenewalAt(Instant.ofEpochMilli(now))) {
        warnedMillis = now;
        LOG.log(
            Level.WARNING,
            "the certificate in {0} is valid until {1} (subject: {2}); replace the file, no restart is needed",
            fileOf(each),
            each.validUntil(),
            each.subject());
      }
    }
  }

  void checkValidity() {
    Instant now = Instant.ofEpochMilli(platform.clock().wallMillis());
    for (LoadedCertificate each :
        TlsContent.read(files, platform.files()).parse(files).certificates()) {
      if (each.isInLocalChain() && !each.isValidAt(now)) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "the certificate in %s is not valid now, only from %s to %s (subject: %s); replace it"
                .formatted(fileOf(each), each.validFrom(), each.validUntil(), each.subject()));
      }
    }
  }

  private @Nullable Path fileOf(LoadedCertificate certificate) {
    return certificate.isAuthority() ? files.authority() : files.certificate();
  }
}
