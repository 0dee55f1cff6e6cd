package dev.quoin.kv.spi.tls;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files by which one end of a wire shows who it is, and knows the other end.
 *
 * @param certificate its certificate, followed by those between it and its authority; null for a
 *     client that shows none
 * @param key the private key of the certificate: PKCS#8, PKCS#1 or SEC1, without a password
 * @param authority the certificates of those who vouch for the other end. A listener that has some
 *     takes only clients with a certificate of theirs
 */
public record TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path authority) {
  /** Refuses what makes no sense: INVALID_ARGUMENT. */
  public TlsFiles {
    if ((certificate == null) != (key == null)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          certificate == null
              ? "the key " + key + " has no certificate (expected: both files)"
              : "the certificate " + certificate + " has no key (expected: both files)");
    }
    if (certificate == null && authority == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "no files for TLS (expected: a certificate and its key, an authority, or both)");
    }
  }

  /** Returns those of a client that shows no certificate and knows nodes by their authority. */
  public static TlsFiles authority(Path authority) {
    return new TlsFiles(null, null, authority);
  }
}
