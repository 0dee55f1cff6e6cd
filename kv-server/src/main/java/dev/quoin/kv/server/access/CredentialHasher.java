package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Credentials;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/** Hashes credentials, so that they can be recognized again without being stored. Thread-safe. */
final class CredentialHasher {
  private final byte[] salt = new byte[32];

  CredentialHasher() {
    new SecureRandom().nextBytes(salt);
  }

  /** Returns a SHA-256 hash with a salt that is unique to this instance. */
  Bytes of(Credentials credentials) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(salt);
      digest.update(credentials.name().getBytes(StandardCharsets.UTF_8));
      digest.update((byte) 0);
      return Bytes.copyOf(digest.digest(credentials.password().getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
