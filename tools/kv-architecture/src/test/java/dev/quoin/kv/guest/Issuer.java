package dev.quoin.kv.guest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** Signs tokens, and publishes its key as a JWKS. */
final class Issuer implements HttpHandler {
  private final PublicJsonWebKey key;

  Issuer() throws JoseException {
    key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
  }

  /** Returns a token with all permissions. */
  String token() throws JoseException {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer("quoin");
    claims.setAudience("quoin");
    claims.setSubject("ann");
    claims.setStringListClaim("roles", "admin");
    claims.setExpirationTimeMinutesInTheFuture(10);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(key.getPrivateKey());
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
    return signature.getCompactSerialization();
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(new JsonWebKeySet(key).toJson().getBytes(UTF_8));
    }
  }
}
