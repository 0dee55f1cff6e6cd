package dev.quoin.kv.server.access;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.TextFile;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.KeyOperations;
import org.jose4j.jwk.OctetKeyPairJsonWebKey;
import org.jose4j.jwk.OctetSequenceJsonWebKey;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.SimpleJwkFilter;
import org.jose4j.jwk.Use;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/** The usable verification keys in a JWKS or PEM document, and its text. Immutable. */
record TokenKeys(String content, List<JsonWebKey> keys) {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]*)-----END \\1-----");

  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "Ed25519");
  private static final String EXPECTED =
      "a JWKS file or a PEM public key: RSA of at least 2048 bits, P-256, Ed25519, or an HS256"
          + " secret of at least 32 bytes";

  private static final int MIN_RSA_BITS = 2048;
  private static final int MIN_SECRET_BYTES = 32;

  /** Reads a key file. Throws INVALID_ARGUMENT if it is missing, malformed or has no usable key. */
  static TokenKeys read(Path file, FileStore files) {
    TokenKeys found = readAllowingNone(file, files);
    if (found.keys.isEmpty()) {
      throw refused(file, files.exists(file) ? "no usable key" : "no such file", null);
    }
    return found;
  }

  /**
   * Like {@link #read}, but a missing file, a blank file and a key set without a usable key yield
   * no keys: each is a way to revoke the last one. A malformed file is still an error.
   */
  static TokenKeys readAllowingNone(Path file, FileStore files) {
    String content;
    try {
      content = TextFile.decode(files.readAll(file));
    } catch (NoSuchFileException e) {
      content = "";
    } catch (IOException e) {
      throw refused(file, "read failed: " + e, e);
    }
    try {
      List<JsonWebKey> found =
          content.stripLeading().startsWith("{") ? ofJson(content) : ofPem(file, content);
      return new TokenKeys(content, found.stream().filter(TokenKeys::isUsable).toList());
    } catch (KvException e) {
      throw e;
    } catch (JoseException | GeneralSecurityException | RuntimeException e) {
      // jose4j throws unchecked exceptions for some JSON that is not a key.
      throw refused(file, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Parses a key set from a URL. Skips HS256 secrets, because anyone who can fetch the set could
   * sign with them.
   */
  static TokenKeys published(String content) throws JoseException {
    return new TokenKeys(
        content,
        new JsonWebKeySet(content)
            .getJsonWebKeys().stream()
                .filter(key -> key instanceof PublicJsonWebKey && isUsable(key))
                .toList());
  }

  private static List<JsonWebKey> ofJson(String content) throws JoseException {
    return content.contains("\"keys\"")
        ? new JsonWebKeySet(content).getJsonWebKeys()
        : List.of(JsonWebKey.Factory.newJwk(content));
  }

  private static List<JsonWebKey> ofPem(Path file, String content)
      throws JoseException, GeneralSecurityException {
    List<JsonWebKey> found = new ArrayList<>();
    Matcher block = BLOCK.matcher(content);
    while (block.find()) {
      byte[] encoded = Base64.getMimeDecoder().decode(block.group(2));
      PublicKey key =
          switch (block.group(1)) {
            case "PUBLIC KEY" -> publicKey(encoded);
            case "CERTIFICATE" ->
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(encoded))
                    .getPublicKey();
            default -> throw refused(file, block.group(1), null);
          };
      found.add(PublicJsonWebKey.Factory.newPublicJwk(key));
    }
    if (found.isEmpty() && !content.isBlank()) {
      throw refused(file, "neither JSON nor PEM", null);
    }
    return found;
  }

  private static PublicKey publicKey(byte[] encoded) throws GeneralSecurityException {
    GeneralSecurityException last = new GeneralSecurityException("no key");
    for (String kind : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(kind).generatePublic(new X509EncodedKeySpec(encoded));
      } catch (GeneralSecurityException e) {
        last = e;
      }
    }
    throw last;
  }

  private static boolean isUsable(JsonWebKey key) {
    if (key instanceof RsaJsonWebKey rsa) {
      return rsa.getRsaPublicKey().getModulus().bitLength() >= MIN_RSA_BITS;
    }
    if (key instanceof EllipticCurveJsonWebKey curve) {
      return curve.getCurveName().equals("P-256");
    }
    if (key instanceof OctetKeyPairJsonWebKey pair) {
      return pair.getSubtype().equals("Ed25519");
    }
    return key instanceof OctetSequenceJsonWebKey secret
        && secret.getOctetSequence().length >= MIN_SECRET_BYTES;
  }

  /**
   * Returns the key that verifies a token's signature. A key is tried only if its type matches the
   * token's algorithm, and its ID, algorithm, use and operations match wherever they are specified.
   */
  Key find(JsonWebSignature token) throws UnresolvableKeyException {
    String algorithm = token.getAlgorithmHeaderValue();
    SimpleJwkFilter filter = withId(token.getKeyIdHeaderValue());
    filter.setAlg(algorithm, SimpleJwkFilter.OMITTED_OKAY);
    filter.setUse(Use.SIGNATURE, SimpleJwkFilter.OMITTED_OKAY);
    filter.setKeyOperations(new String[] {KeyOperations.VERIFY}, SimpleJwkFilter.OMITTED_OKAY);
    try {
      for (JsonWebKey each : filter.filter(keys)) {
        if (algorithmOf(each).equals(algorithm)) {
          token.setKey(each.getKey());
          if (token.verifySignature()) {
            return each.getKey();
          }
        }
      }
    } catch (JoseException e) {
      throw new UnresolvableKeyException("cannot verify the signature", e);
    }
    throw new UnresolvableKeyException("no key matches the signature");
  }

  /** Returns whether any key could belong to a token with the given key ID. */
  boolean hasCandidate(@Nullable String id) {
    return !withId(id).filter(keys).isEmpty();
  }

  private static SimpleJwkFilter withId(@Nullable String id) {
    SimpleJwkFilter filter = new SimpleJwkFilter();
    if (id != null) {
      filter.setKid(id, SimpleJwkFilter.OMITTED_OKAY);
    }
    return filter;
  }

  private static String algorithmOf(JsonWebKey key) {
    if (key instanceof RsaJsonWebKey) {
      return AlgorithmIdentifiers.RSA_USING_SHA256;
    } else if (key instanceof EllipticCurveJsonWebKey) {
      return AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256;
    }
    return key instanceof OctetKeyPairJsonWebKey
        ? AlgorithmIdentifiers.EDDSA
        : AlgorithmIdentifiers.HMAC_SHA256;
  }

  boolean has(Key key) {
    return keys.stream().anyMatch(each -> each.getKey().equals(key));
  }

  private static KvException refused(Path file, String found, @Nullable Exception cause) {
    String message =
        "cannot load token keys from %s: %s (expected: %s)".formatted(file, found, EXPECTED);
    return cause == null
        ? KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message)
        : KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message, cause);
  }
}
