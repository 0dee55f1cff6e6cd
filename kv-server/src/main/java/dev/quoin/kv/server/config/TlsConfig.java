package dev.quoin.kv.server.config;

import dev.quoin.kv.spi.tls.TlsFiles;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a block that names the files for TLS. */
final class TlsConfig {
  private TlsConfig() {}

  /**
   * Returns null if none are named.
   *
   * @param authority the setting that names who vouches for the other end
   */
  static @Nullable TlsFiles read(Settings settings, String authority) {
    Path certificate = file(settings, "certificate");
    Path key = file(settings, "key");
    Path vouching = file(settings, authority);
    settings.refuseOthers();
    if (certificate != null && key != null) {
      return new TlsFiles(certificate, key, vouching);
    }
    if (certificate == null && key == null && vouching == null) {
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
