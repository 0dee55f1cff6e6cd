package dev.quoin.kv.server.config;

import dev.quoin.kv.spi.tls.TlsFiles;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a {@code tls} block. */
final class TlsConfig {
  private TlsConfig() {}

  /** Returns null if the block names no files. {@code authority} is the CA setting's name. */
  static @Nullable TlsFiles read(Settings settings, String authority) {
    Path certificate = file(settings, "certificate");
    Path key = file(settings, "key");
    Path ca = file(settings, authority);
    settings.rejectUnknown();
    if (certificate != null && key != null) {
      return new TlsFiles(certificate, key, ca);
    }
    if (certificate == null && key == null && ca == null) {
      return null;
    }
    throw settings.unexpected(
        certificate == null ? "certificate" : "key",
        "a file; set both certificate and key, which may name the same PEM file");
  }

  private static @Nullable Path file(Settings settings, String name) {
    return settings.text(name).isEmpty() ? null : settings.path(name);
  }
}
