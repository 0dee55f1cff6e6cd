package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.ValueTransform;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts values with AES-GCM. Each is bound to its table and key, so it cannot be moved to
 * another. The nonces are random, so one secret should encrypt at most 2<sup>32</sup> values.
 */
public record AesGcm(SecretKey secret) implements ValueTransform {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  @Override
  public Bytes encode(String table, Bytes key, Bytes value) throws GeneralSecurityException {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    return Bytes.copyOf(nonce).concat(run(Cipher.ENCRYPT_MODE, nonce, table, key, value));
  }

  @Override
  public Bytes decode(String table, Bytes key, Bytes stored) throws GeneralSecurityException {
    byte[] nonce = stored.slice(0, NONCE_BYTES).toByteArray();
    return run(Cipher.DECRYPT_MODE, nonce, table, key, stored.slice(NONCE_BYTES, stored.length()));
  }

  @Override
  public int overheadBytes() {
    return NONCE_BYTES + TAG_BYTES;
  }

  private Bytes run(int mode, byte[] nonce, String table, Bytes key, Bytes input)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, secret, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(Bytes.utf8(table + "/").concat(key).toByteArray());
    return Bytes.copyOf(cipher.doFinal(input.toByteArray()));
  }
}
