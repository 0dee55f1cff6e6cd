package dev.quoin.kv.cli.security;

import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.server.access.Accounts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.lang.JoseException;

/** Signs JSON Web Tokens. */
public final class TokenSigner {
  private static final Pattern PRIVATE_KEY =
      Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]*)-----END PRIVATE KEY-----");

  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "Ed25519");

  private final Key key;

  private TokenSigner(Key key) {
    this.key = key;
  }

  public static Path keyIn(Path directory) {
    return directory.resolve("token.key");
  }

  static Path publicKeyIn(Path directory) {
    return directory.resolve("token.pem");
  }

  /** Generates a P-256 key pair and writes it to {@code directory}. */
  public static void createKey(Path directory, boolean replace) throws IOException {
    Files.createDirectories(directory);
    KeyFiles.checkAbsent(replace, keyIn(directory), publicKeyIn(directory));
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair generated = generator.generateKeyPair();
      KeyFiles.writeSecret(
          keyIn(directory), KeyFiles.pem("PRIVATE KEY", generated.getPrivate().getEncoded()));
      KeyFiles.writePublic(
          publicKeyIn(directory), KeyFiles.pem("PUBLIC KEY", generated.getPublic().getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK cannot generate a P-256 key pair", e);
    }
  }

  /** Reads a private key in PKCS#8 PEM format or a JSON Web Key. */
  public static TokenSigner read(Path file) throws IOException {
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    try {
      if (text.indexOf('{') >= 0) {
        JsonWebKey found = JsonWebKey.Factory.newJwk(text.substring(text.indexOf('{')));
        Key key = found instanceof PublicJsonWebKey pair ? pair.getPrivateKey() : found.getKey();
        if (key != null) {
          return new TokenSigner(key);
        }
      }
      Matcher found = PRIVATE_KEY.matcher(text);
      if (found.find()) {
        return new TokenSigner(privateKey(Base64.getMimeDecoder().decode(found.group(1))));
      }
    } catch (JoseException | GeneralSecurityException | IllegalArgumentException e) {
      throw unreadable(file, ": " + e.getMessage());
    }
    throw unreadable(file, "");
  }

  private static UsageException unreadable(Path file, String reason) {
    return new UsageException(
        "cannot read a private key from %s%s; use an unencrypted PKCS#8 PEM file or a JSON Web Key, or create a key with 'kv token key'"
            .formatted(file, reason));
  }

  private static Key privateKey(byte[] encoded) throws GeneralSecurityException {
    GeneralSecurityException last = new GeneralSecurityException("unsupported key type");
    for (String kind : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(kind).generatePrivate(new PKCS8EncodedKeySpec(encoded));
      } catch (GeneralSecurityException e) {
        last = e;
      }
    }
    throw last;
  }

  /** Returns a signed token. If {@code roles} is empty, nodes apply the user's stored roles. */
  public String sign(
      String name, List<String> roles, Duration validity, String issuer, String audience) {
    JwtClaims claims = new JwtClaims();
    claims.setSubject(name);
    claims.setIssuer(issuer);
    claims.setAudience(audience);
    claims.setClaim(Accounts.LOCAL_USER_CLAIM, true);
    claims.setIssuedAtToNow();
    NumericDate end = NumericDate.now();
    end.addSeconds(validity.toSeconds());
    claims.setExpirationTime(end);
    if (!roles.isEmpty()) {
      claims.setStringListClaim("roles", roles);
    }
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(key);
    signature.setAlgorithmHeaderValue(algorithm());
    signature.setHeader("typ", "JWT");
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new UsageException("cannot sign a token with this key: " + e.getMessage());
    }
  }

  private String algorithm() {
    if (key instanceof RSAPrivateKey) {
      return AlgorithmIdentifiers.RSA_USING_SHA256;
    }
    if (key instanceof EdECPrivateKey) {
      return AlgorithmIdentifiers.EDDSA;
    }
    return key instanceof ECPrivateKey
        ? AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256
        : AlgorithmIdentifiers.HMAC_SHA256;
  }
}
