package dev.quoin.kv.spi.tls;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses PEM files. Invalid content fails with {@code INVALID_ARGUMENT} and the file's name. */
final class Pem {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]*)-----END \\1-----");

  /** Matches a key or its parameters, which may be in the same file as certificates. */
  private static final Pattern KEY_BLOCK =
      Pattern.compile("(?s)-----BEGIN ([A-Z0-9 ]*(?:KEY|PARAMETERS))-----.*?-----END \\1-----");

  private static final String EXPECTED_KEY =
      "an unencrypted private key in PKCS#8, PKCS#1 or SEC1 format; 'openssl pkey' removes a"
          + " password";

  private static final int DER_SEQUENCE = 0x30;
  private static final int DER_OCTET_STRING = 0x04;

  /** The first field of PKCS#8: the integer 0. */
  private static final byte[] PKCS8_VERSION = {0x02, 0x01, 0x00};

  private Pem() {}

  /** Parses the certificates in a file, which must contain at least one. */
  static X509Certificate[] certificates(Path file, byte[] content) {
    byte[] withoutKeys =
        KEY_BLOCK
            .matcher(new String(content, StandardCharsets.ISO_8859_1))
            .replaceAll("")
            .getBytes(StandardCharsets.ISO_8859_1);
    try {
      X509Certificate[] found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(withoutKeys))
              .toArray(X509Certificate[]::new);
      if (found.length > 0) {
        return found;
      }
    } catch (CertificateException | ArrayStoreException e) {
      throw invalid(file, "no readable certificate", "certificates in PEM", e);
    }
    throw invalid(file, "no certificate", "certificates in PEM", null);
  }

  /** Parses the private key in a file and checks that it matches the certificate's public key. */
  static PrivateKey key(Path file, byte[] content, PublicKey certificateKey, Path certificate) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    Matcher block = BLOCK.matcher(text);
    String kind = "no key";
    while (block.find()) {
      kind = block.group(1);
      boolean isBare = kind.equals("RSA PRIVATE KEY") || kind.equals("EC PRIVATE KEY");
      if (isBare || kind.equals("PRIVATE KEY")) {
        return parseMatchingKey(file, block.group(2), isBare, certificateKey, certificate);
      }
    }
    throw invalid(
        file,
        text.contains("Proc-Type: 4,ENCRYPTED") ? "an encrypted key" : kind,
        EXPECTED_KEY,
        null);
  }

  private static PrivateKey parseMatchingKey(
      Path file, String base64, boolean isBare, PublicKey certificateKey, Path certificate) {
    String expected = "the key of the certificate in " + certificate;
    try {
      byte[] encoded = Base64.getMimeDecoder().decode(base64);
      PrivateKey key =
          KeyFactory.getInstance(certificateKey.getAlgorithm())
              .generatePrivate(
                  new PKCS8EncodedKeySpec(isBare ? pkcs8(encoded, certificateKey) : encoded));
      if (matches(key, certificateKey)) {
        return key;
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw invalid(
          file,
          "a damaged key, a key of another algorithm, or a curve that Java does not support",
          expected,
          e);
    }
    throw invalid(file, "the key of another certificate", expected, null);
  }

  /**
   * Wraps a PKCS#1 or SEC1 key in PKCS#8 (RFC 5208), the only form that the JDK reads. The
   * algorithm identifier, which names the curve, is the first field of the public key.
   */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = contentOffset(info, 0);
    // The identifiers of RSA and of named curves are shorter than 128 bytes.
    byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + (info[start + 1] & 0x7f));
    return der(DER_SEQUENCE, PKCS8_VERSION, algorithm, der(DER_OCTET_STRING, key));
  }

  /** Returns where the content of the DER value at {@code offset} begins. */
  private static int contentOffset(byte[] der, int offset) {
    int length = der[offset + 1];
    return offset + 2 + (length < 0 ? length & 0x7f : 0);
  }

  private static byte[] der(int tag, byte[]... fields) {
    int length = Arrays.stream(fields).mapToInt(field -> field.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(fields).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static boolean matches(PrivateKey key, PublicKey certificateKey)
      throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    byte[] any = {1};
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(any);
    byte[] signed = signature.sign();
    signature.initVerify(certificateKey);
    signature.update(any);
    return signature.verify(signed);
  }

  static KvException invalid(Path file, String found, String expected, @Nullable Throwable cause) {
    String message = file + ": " + found + " (expected: " + expected + ")";
    return new KvException(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED, message, cause);
  }
}
