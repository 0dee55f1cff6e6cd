package dev.quoin.kv.spi.tls;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** A snapshot of the contents of the TLS files. A file that is not configured is empty. */
record TlsContent(Bytes certificate, Bytes key, Bytes authority) {
  /** An empty password suffices, because the key store exists only in memory. */
  private static final char[] PASSWORD = {};

  /** Reads the files, throwing {@code INVALID_ARGUMENT} if one is unreadable. */
  static TlsContent read(TlsFiles names, FileStore files) {
    return new TlsContent(
        read(names.certificate(), files), read(names.key(), files), read(names.authority(), files));
  }

  private static Bytes read(@Nullable Path file, FileStore files) {
    if (file == null) {
      return Bytes.EMPTY;
    }
    try {
      return Bytes.copyOf(files.readAll(file));
    } catch (IOException e) {
      String why =
          e instanceof NoSuchFileException
              ? "no such file"
              : e instanceof AccessDeniedException
                  ? "permission denied"
                  : "read failed: " + e.getMessage();
      throw Pem.invalid(file, why, "a readable PEM file", e);
    }
  }

  /** Parses the files, throwing {@code INVALID_ARGUMENT} if one is invalid. */
  TlsMaterial parse(TlsFiles names) {
    try {
      X509Certificate[] chain = certificates(names.certificate(), certificate);
      KeyManagerFactory keys = keyManagers(names, chain);
      X509Certificate[] trusted = certificates(names.authority(), authority);
      TrustManagerFactory trust = names.authority() == null ? null : trustManagers(trusted);
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          keys == null ? new KeyManager[0] : keys.getKeyManagers(),
          trust == null ? new TrustManager[0] : trust.getTrustManagers(),
          null);
      List<PublicKey> publicKeys =
          Stream.concat(Stream.of(chain), Stream.of(trusted))
              .map(X509Certificate::getPublicKey)
              .toList();
      return new TlsMaterial(
          context, keys, trust, publicKeys, LoadedCertificate.of(List.of(chain), List.of(trusted)));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this Java runtime does not support TLS 1.3", e);
    }
  }

  private static X509Certificate[] certificates(@Nullable Path file, Bytes content) {
    return file == null ? new X509Certificate[0] : Pem.certificates(file, content.toByteArray());
  }

  private @Nullable KeyManagerFactory keyManagers(TlsFiles names, X509Certificate[] chain)
      throws GeneralSecurityException, IOException {
    Path file = names.certificate();
    Path keyFile = names.key();
    if (file == null || keyFile == null) {
      return null;
    }

    KeyStore store = emptyStore();
    try {
      store.setKeyEntry(
          "own",
          Pem.key(keyFile, key.toByteArray(), chain[0].getPublicKey(), file),
          PASSWORD,
          chain);
    } catch (GeneralSecurityException e) {
      throw Pem.invalid(
          file,
          String.valueOf(e.getMessage()),
          "a chain with the leaf certificate first, followed by each issuer in order",
          e);
    }
    KeyManagerFactory managers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, PASSWORD);
    return managers;
  }

  private static TrustManagerFactory trustManagers(X509Certificate[] trusted)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (X509Certificate each : trusted) {
      store.setCertificateEntry("authority-" + store.size(), each);
    }
    TrustManagerFactory managers =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(store);
    return managers;
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, PASSWORD);
    return store;
  }
}
