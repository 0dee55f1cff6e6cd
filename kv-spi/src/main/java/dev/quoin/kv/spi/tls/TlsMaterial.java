package dev.quoin.kv.spi.tls;

import java.security.PublicKey;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The keys and certificates of one version of a {@link Tls}'s files, for a TLS implementation other
 * than the JDK's. Each reload creates a new instance, so instances are compared by identity.
 * Immutable.
 */
public final class TlsMaterial {

  private final SSLContext context;
  private final @Nullable KeyManagerFactory keyManagers;
  private final @Nullable TrustManagerFactory trustManagers;
  private final List<PublicKey> publicKeys;
  private final List<LoadedCertificate> certificates;

  TlsMaterial(
      SSLContext context,
      @Nullable KeyManagerFactory keyManagers,
      @Nullable TrustManagerFactory trustManagers,
      List<PublicKey> publicKeys,
      List<LoadedCertificate> certificates) {
    this.certificates = certificates;
    this.context = context;
    this.keyManagers = keyManagers;
    this.trustManagers = trustManagers;
    this.publicKeys = List.copyOf(publicKeys);
  }

  SSLContext context() {
    return context;
  }

  List<LoadedCertificate> certificates() {
    return certificates;
  }

  /** Returns the local certificate and key, or null if there are none. */
  public @Nullable KeyManagerFactory keyManagers() {
    return keyManagers;
  }

  /** Returns the configured CAs, or null if no peer is trusted. */
  public @Nullable TrustManagerFactory trustManagers() {
    return trustManagers;
  }

  /** Returns the public keys of the local certificate chain and of the CAs. */
  public List<PublicKey> publicKeys() {
    return publicKeys;
  }
}
