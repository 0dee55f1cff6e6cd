package dev.quoin.kv.spi.tls;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files with which a client or server identifies itself and verifies its peers.
 *
 * @param certificate the local certificate, followed by any intermediate certificates; null for a
 *     client without a certificate
 * @param key the certificate's unencrypted private key, in PKCS#8, PKCS#1 or SEC1 format
 * @param authority the trusted CA certificates. A listener that has them accepts only clients with
 *     a certificate from one of these CAs.
 */
public record TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path authority) {
  /**
   * Validates the combination, throwing {@code INVALID_ARGUMENT} if there are no files, or if only
   * one of the certificate and the key is given.
   */
  public TlsFiles {
    if ((certificate == null) != (key == null)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          certificate == null
              ? "the key " + key + " has no certificate; specify both files"
              : "the certificate " + certificate + " has no key; specify both files");
    }
    if (certificate == null && authority == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "no TLS files were given; specify a certificate with its key, a CA file, or both");
    }
  }

  /** Returns the files for a client that verifies servers against a CA and has no certificate. */
  public static TlsFiles authority(Path authority) {
    return new TlsFiles(null, null, authority);
  }
}
