package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Credentials;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/** By what credentials are known again, without keeping them. Thread-safe. */
final class CredentialHasher {
  private final byte[] salt = new byte[32];

  CredentialHasher() {
    new SecureRandom().nextBytes(salt);
  }

  /** Returns what only the same credentials make, and only here, and from which none are found. */
  Bytes of(Credentials credentials) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(salt);
      digest.update(credentials.name().getBytes(StandardCharsets.UTF_8));
      digest.update((byte) 0);
      return Bytes.copyOf(digest.digest(credentials.password().getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
