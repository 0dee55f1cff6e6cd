package dev.quoin.kv.server.access;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Hashes and verifies passwords in the format {@code pbkdf2-sha512:ROUNDS:SALT:HASH}. Computing a
 * hash takes about 100 ms, which slows down brute-force attacks.
 */
final class PasswordHash {
  private static final String SCHEME = "pbkdf2-sha512";
  private static final String ALGORITHM = "PBKDF2WithHmacSHA512";

  /** The OWASP recommendation for this algorithm. */
  private static final int ROUNDS = 210_000;

  private static final int MAX_ROUNDS = 10_000_000;
  private static final int SALT_BYTES = 16;
  private static final int HASH_BITS = 256;

  /** The platform's random source is not cryptographically secure. */
  private static final SecureRandom RANDOM = new SecureRandom();

  private PasswordHash() {}

  static String of(String password) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return "%s:%s:%s:%s".formatted(SCHEME, ROUNDS, text(salt), text(hash(password, salt, ROUNDS)));
  }

  /** Returns whether a password matches a hash; false if the hash is malformed. */
  static boolean matches(String hash, String password) {
    String[] parts = hash.split(":", -1);
    try {
      int rounds = parts.length == 4 ? Integer.parseInt(parts[1]) : 0;
      if (!parts[0].equals(SCHEME) || rounds < 1 || rounds > MAX_ROUNDS) {
        return false;
      }
      byte[] expected = Base64.getDecoder().decode(parts[3]);
      byte[] found = hash(password, Base64.getDecoder().decode(parts[2]), rounds);
      return MessageDigest.isEqual(expected, found);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static String text(byte[] bytes) {
    return Base64.getEncoder().withoutPadding().encodeToString(bytes);
  }

  private static byte[] hash(String password, byte[] salt, int rounds) {
    PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, rounds, HASH_BITS);
    try {
      return SecretKeyFactory.getInstance(ALGORITHM).generateSecret(spec).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(ALGORITHM + " is not available", e);
    } finally {
      spec.clearPassword();
    }
  }
}
