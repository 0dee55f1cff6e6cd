package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.function.UnaryOperator;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts the values of another codec with AES-GCM, so that no node, log or backup sees them. The
 * nonces are random, so it is no codec for keys, and one secret should encrypt at most
 * 2<sup>32</sup> values.
 */
public record EncryptingCodec<T>(Codec<T> plain, SecretKey secret) implements Codec<T> {
  private static final int NONCE_BYTES = 12;
  private static final SecureRandom RANDOM = new SecureRandom();

  @Override
  public Bytes encode(T value) {
    return encrypt(plain.encode(value));
  }

  @Override
  public T decode(Bytes stored) {
    return plain.decode(decrypt(stored));
  }

  /** Without this, an update by an old release would erase the fields of a newer one. */
  @Override
  public Bytes rewrite(Bytes stored, UnaryOperator<T> change) {
    return encrypt(plain.rewrite(decrypt(stored), change));
  }

  @Override
  public boolean keepsOrder() {
    return false;
  }

  private Bytes encrypt(Bytes value) {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    return Bytes.copyOf(nonce).concat(run(Cipher.ENCRYPT_MODE, nonce, value));
  }

  private Bytes decrypt(Bytes stored) {
    byte[] nonce = stored.slice(0, NONCE_BYTES).toByteArray();
    return run(Cipher.DECRYPT_MODE, nonce, stored.slice(NONCE_BYTES, stored.length()));
  }

  private Bytes run(int mode, byte[] nonce, Bytes input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, secret, new GCMParameterSpec(128, nonce));
      return Bytes.copyOf(cipher.doFinal(input.toByteArray()));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("AES-GCM failed; check the secret", e);
    }
  }
}
