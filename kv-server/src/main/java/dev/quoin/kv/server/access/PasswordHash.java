package dev.quoin.kv.server.access;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * What is kept of a password: {@code pbkdf2-sha512:ROUNDS:SALT:HASH}, from which it cannot be found
 * but by trying, at a tenth of a second each.
 */
final class PasswordHash {
  private static final String SCHEME = "pbkdf2-sha512";
  private static final String ALGORITHM = "PBKDF2WithHmacSHA512";

  /** What OWASP advises for this algorithm. */
  private static final int ROUNDS = 210_000;

  private static final int MAX_ROUNDS = 10_000_000;
  private static final int SALT_BYTES = 16;
  private static final int HASH_BITS = 256;

  /** Secrets need more than the randomness of a platform. */
  private static final SecureRandom RANDOM = new SecureRandom();

  private PasswordHash() {}

  static String of(String password) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return "%s:%s:%s:%s".formatted(SCHEME, ROUNDS, text(salt), text(hash(password, salt, ROUNDS)));
  }

  /** Returns whether a password is the one; false for a hash of which this cannot be told. */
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
      throw new IllegalStateException("every JDK has " + ALGORITHM, e);
    } finally {
      spec.clearPassword();
    }
  }
}
