package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.OctJwkGenerator;
import org.jose4j.jwk.OctetKeyPairJsonWebKey;
import org.jose4j.jwk.OkpJwkGenerator;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class TokensTest {
  @TempDir private Path directory;

  private Path file() {
    return directory.resolve("keys");
  }

  private Tokens tokens(String content) throws IOException {
    Files.writeString(file(), content);
    SecurityConfig.Tokens config =
        new SecurityConfig.Tokens(
            file(),
            "us",
            "quoin",
            "realm.roles",
            null,
            Map.of(),
            List.of("application/VND.acme.access+jwt"));
    return Tokens.open(config, new SavedCopy(null, Platform.system()), Platform.system());
  }

  private static String publicKeys(JsonWebKey... keys) {
    return new JsonWebKeySet(keys).toJson(JsonWebKey.OutputControlLevel.INCLUDE_SYMMETRIC);
  }

  private static JsonWebKey named(JsonWebKey key, String name) {
    key.setKeyId(name);
    return key;
  }

  @Test
  void jwtIsRejectedIfTheTrustedKeyDeclaresAnotherAlgorithmOrKeyId() throws Exception {
    PublicJsonWebKey rsa = RsaJwkGenerator.generateJwk(2048);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload("{\"sub\":\"ann\",\"iss\":\"us\",\"aud\":\"quoin\",\"exp\":99999999999}");
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
    signature.setKeyIdHeaderValue("today");
    signature.setKey(rsa.getPrivateKey());
    String token = signature.getCompactSerialization();
    // A PEM key has no key ID, so a key without one matches any token.
    assertThat(outcome(tokens(publicKeys(rsa)), token)).isEqualTo("accepted as ann");
    rsa.setAlgorithm("PS256");
    assertThat(outcome(tokens(publicKeys(rsa)), token)).contains("is not signed");
    rsa.setAlgorithm("RS256");
    rsa.setKeyId("yesterday");
    assertThat(outcome(tokens(publicKeys(rsa)), token)).contains("is not signed");
  }

  private static String token(Key key, String algorithm, Consumer<JwtClaims> change)
      throws JoseException {
    JwtClaims claims = new JwtClaims();
    claims.setSubject("ann");
    claims.setIssuer("us");
    claims.setAudience("others", "quoin");
    claims.setExpirationTimeMinutesInTheFuture(5);
    change.accept(claims);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setAlgorithmHeaderValue(algorithm);
    signature.setKey(key);
    return signature.getCompactSerialization();
  }

  private static String outcome(Tokens tokens, String token) {
    try {
      return "accepted as " + tokens.check(token).name();
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
      return e.getMessage();
    }
  }

  @Test
  void jwtIsAcceptedOnlyIfATrustedKeyMatchesItsSignatureAlgorithm() throws Exception {
    PublicJsonWebKey rsa = RsaJwkGenerator.generateJwk(2048);
    PublicJsonWebKey curve = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    PublicJsonWebKey edwards = OkpJwkGenerator.generateJwk(OctetKeyPairJsonWebKey.SUBTYPE_ED25519);
    JsonWebKey secret = OctJwkGenerator.generateJwk(256);
    Tokens all =
        tokens(
            publicKeys(
                named(rsa, "r"), named(curve, "c"), named(edwards, "e"), named(secret, "s")));
    Tokens curveOnly = tokens(publicKeys(curve));

    String byRsa = token(rsa.getPrivateKey(), AlgorithmIdentifiers.RSA_USING_SHA256, c -> {});
    String byEdwards = token(edwards.getPrivateKey(), AlgorithmIdentifiers.EDDSA, c -> {});
    String bySecret = token(secret.getKey(), AlgorithmIdentifiers.HMAC_SHA256, c -> {});
    String byCurve =
        token(
            curve.getPrivateKey(), AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256, c -> {});
    for (String token : List.of(byRsa, byEdwards, bySecret, byCurve)) {
      assertThat(outcome(all, token)).isEqualTo("accepted as ann");
    }
    for (String token : List.of(byRsa, byEdwards, bySecret)) {
      assertThat(outcome(curveOnly, token)).contains("is not signed with a trusted key");
    }
    String longer = token(rsa.getPrivateKey(), AlgorithmIdentifiers.RSA_USING_SHA512, c -> {});
    assertThat(outcome(all, longer)).contains("expected: RS256, ES256, EdDSA or HS256");
  }

  @Test
  void forgedJwtsAreRejectedWhetherUnsignedOrSignedWithAnAttackersKey() throws Exception {
    PublicJsonWebKey rsa = RsaJwkGenerator.generateJwk(2048);
    Base64.Encoder pem = Base64.getMimeEncoder();
    String text =
        "-----BEGIN PUBLIC KEY-----\r\n"
            + pem.encodeToString(rsa.getPublicKey().getEncoded())
            + "\r\n-----END PUBLIC KEY-----\r\n";
    Tokens tokens = tokens("\uFEFF" + text);
    String valid = token(rsa.getPrivateKey(), AlgorithmIdentifiers.RSA_USING_SHA256, c -> {});
    assertThat(outcome(tokens, valid)).isEqualTo("accepted as ann");

    String claims = valid.split("\\.", 3)[1];
    String none = encoded("{\"alg\":\"none\"}") + "." + claims + ".";
    assertThat(outcome(tokens, none)).contains("is not signed");
    for (byte[] known : List.of(text.getBytes(StandardCharsets.UTF_8), rsa.getKey().getEncoded())) {
      String mixed = token(new HmacKey(known), AlgorithmIdentifiers.HMAC_SHA256, c -> {});
      assertThat(outcome(tokens, mixed)).contains("is not signed");
    }
    // A key embedded in the token's header is not trusted.
    PublicJsonWebKey embedded = RsaJwkGenerator.generateJwk(2048);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(new String(Base64.getUrlDecoder().decode(claims), StandardCharsets.UTF_8));
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
    signature.setJwkHeader((org.jose4j.jwk.RsaJsonWebKey) embedded);
    signature.setKey(embedded.getPrivateKey());
    assertThat(outcome(tokens, signature.getCompactSerialization())).contains("is not signed");
  }

  private static String encoded(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void tokenAudienceIssuerLifetimeAndSubjectAreValidated() throws Exception {
    JsonWebKey secret = OctJwkGenerator.generateJwk(256);
    Tokens tokens = tokens(publicKeys(secret));
    assertThat(outcome(tokens, signed(secret, c -> c.setAudience("others"))))
        .contains("has a wrong or missing audience (expected: aud = quoin)");
    assertThat(outcome(tokens, signed(secret, c -> c.unsetClaim("aud")))).contains("aud = quoin");
    assertThat(outcome(tokens, signed(secret, c -> c.setIssuer("them")))).contains("iss = us");
    assertThat(outcome(tokens, signed(secret, c -> c.unsetClaim("iss")))).contains("iss = us");
    assertThat(outcome(tokens, signed(secret, c -> c.setExpirationTimeMinutesInTheFuture(-1))))
        .contains("has expired");
    assertThat(outcome(tokens, signed(secret, c -> c.setNotBeforeMinutesInThePast(-2))))
        .contains("is not valid yet");
    for (String claim : List.of("exp", "sub")) {
      assertThat(outcome(tokens, signed(secret, c -> c.unsetClaim(claim)))).contains("'sub'");
    }
    assertThat(outcome(tokens, signed(secret, c -> c.setSubject("a\n")))).contains("'sub'");
    assertThat(outcome(tokens, signed(secret, c -> c.setSubject("auth0|5f@example.com"))))
        .isEqualTo("accepted as auth0|5f@example.com");
    assertThat(outcome(tokens, signed(secret, c -> c.setClaim("exp", "soon")))).contains("'exp'");
  }

  private static String signed(JsonWebKey secret, Consumer<JwtClaims> change) throws JoseException {
    return token(secret.getKey(), AlgorithmIdentifiers.HMAC_SHA256, change);
  }

  @Test
  void refreshLoadsNewTokenKeysAndIgnoresAMalformedFile() throws Exception {
    JsonWebKey first = OctJwkGenerator.generateJwk(256);
    JsonWebKey second = OctJwkGenerator.generateJwk(256);
    Tokens tokens = tokens(publicKeys(first));
    AuthenticatedUser ann = tokens.check(signed(first, c -> {}));
    Platform platform = Platform.system();
    assertThat(ann.rights(new AccountTable(List.of()), platform.clock())).isNotNull();

    Files.writeString(file(), "nothing");
    assertThat(tokens.refresh()).isFalse();
    assertThat(outcome(tokens, signed(first, c -> {}))).isEqualTo("accepted as ann");

    Files.writeString(file(), publicKeys(second));
    assertThat(tokens.refresh()).isTrue();
    assertThat(ann.rights(new AccountTable(List.of()), platform.clock())).isNull();
    assertThat(outcome(tokens, signed(first, c -> {}))).contains("is not signed");
    assertThat(outcome(tokens, signed(second, c -> {}))).isEqualTo("accepted as ann");
  }

  @Test
  void removingTheLastTrustedSigningKeyRevokesTheJwtsItSigned() throws Exception {
    JsonWebKey key = OctJwkGenerator.generateJwk(256);
    String token = signed(key, c -> {});
    String weak = publicKeys(OctJwkGenerator.generateJwk(128));
    for (String content : Arrays.asList("{\"keys\":[]}", "\n", weak, null)) {
      Tokens tokens = tokens(publicKeys(key));
      AuthenticatedUser connected = tokens.check(token);
      if (content == null) {
        Files.delete(file());
      } else {
        Files.writeString(file(), content);
      }
      assertThat(tokens.refresh()).as(content).isTrue();
      assertThat(outcome(tokens, token)).contains("is not signed");
      assertThat(connected.rights(new AccountTable(List.of()), Platform.system().clock())).isNull();

      Files.writeString(file(), publicKeys(key));
      assertThat(tokens.refresh()).isTrue();
      assertThat(outcome(tokens, token)).isEqualTo("accepted as ann");
    }
  }

  @Test
  void jwtRolesClaimIsSplitOnSpacesOnlyIfItIsAStringRatherThanAList() throws Exception {
    assertThat(isAdministrator(List.of("billing admin"))).isFalse();
    assertThat(isAdministrator(List.of("sales,admin"))).isFalse();
    assertThat(isAdministrator(List.of("billing", "admin"))).isTrue();
    assertThat(isAdministrator("billing admin")).isTrue();
  }

  private boolean isAdministrator(Object roles) throws Exception {
    JsonWebKey key = OctJwkGenerator.generateJwk(256);
    return tokens(publicKeys(key))
        .check(signed(key, c -> c.setClaim("realm", Map.of("roles", roles))))
        .rights(new AccountTable(List.of()), Platform.system().clock())
        .isAdministrator();
  }

  @Test
  void jwtKeyFileWithoutAUsableVerificationKeyIsRejected() throws Exception {
    String weak = publicKeys(OctJwkGenerator.generateJwk(128));
    String privateKey = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n";
    for (String content : List.of("", "{}", "{\"keys\":[]}", "{\"keys\":7}", weak, privateKey)) {
      assertThatThrownBy(() -> tokens(content))
          .as(content)
          .isInstanceOf(KvException.class)
          .hasMessageContaining("expected: a JWKS file or a PEM public key");
    }
  }

  @Test
  void randomlyCorruptedJwtCausesNoErrorOtherThanAnAuthenticationFailure() throws Exception {
    PublicJsonWebKey curve = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    Tokens tokens = tokens(publicKeys(curve));
    String valid =
        token(
            curve.getPrivateKey(), AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256, c -> {});
    Random random = new Random(Seeds.next("malformed tokens"));
    for (int i = 0; i < Seeds.rounds(2_000); i++) {
      StringBuilder token = new StringBuilder(valid);
      if (random.nextInt(4) == 0) {
        String[] headers = {"{\"alg\":", "[".repeat(3000), "{\"alg\":\"ES256\",\"crit\":[\"x\"]}"};
        token.replace(0, valid.indexOf('.'), encoded(headers[random.nextInt(headers.length)]));
      }
      for (int changes = random.nextInt(4); changes >= 0; changes--) {
        int at = random.nextInt(token.length());
        switch (random.nextInt(3)) {
          case 0 -> token.setCharAt(at, (char) (' ' + random.nextInt(95)));
          case 1 -> token.insert(at, "._-=eyJ".charAt(random.nextInt(7)));
          default -> token.deleteCharAt(at);
        }
      }
      // A mutation may change only the unused bits of the signature's last character.
      assertThat(outcome(tokens, token.toString())).containsAnyOf("the token ", "accepted as ann");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "JWT, verify, accepted",
    "application/AT+JWT, verify, accepted",
    "vnd.acme.access+jwt, verify, accepted",
    "vnd.other.access+jwt, verify, quoin.security.tokens.types",
    "logout+jwt, verify, not an access token",
    "secevent+jwt, verify, not an access token",
    "JWT, encrypt, is not signed"
  })
  void tokenIsJudgedByItsTypeAndItsKeysOperationsButNotByWhiteSpace(
      String type, String operation, String expected) throws Exception {
    JsonWebKey key = OctJwkGenerator.generateJwk(256);
    key.setKeyOps(List.of(operation));
    JsonWebSignature signature = new JsonWebSignature();
    signature
        .getHeaders()
        .setFullHeaderAsJsonString("{ \"alg\": \"HS256\", \"typ\": \"" + type + "\" }");
    signature.setPayload("{\"sub\":\"ann\",\"iss\":\"us\",\"aud\":\"quoin\",\"exp\":99999999999}");
    signature.setKey(key.getKey());
    String token = signature.getCompactSerialization();
    assertThat(token).doesNotStartWith("eyJ");
    assertThat(outcome(tokens(publicKeys(key)), token)).contains(expected);
  }

  @Test
  void logoutTokenWithoutATypeIsRejected() throws Exception {
    JsonWebKey key = OctJwkGenerator.generateJwk(256);
    assertThat(
            outcome(
                tokens(publicKeys(key)),
                signed(key, c -> c.setClaim("events", Map.of("logout", Map.of())))))
        .contains("not an access token");
  }

  @Test
  void passwordWithTwoDotsIsNotAToken() {
    assertThat(Tokens.isToken("correct.horse.battery")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"'', false", "quoin_user, true", "email_verified, false"})
  void onlyATokenFromKvGetsTheRolesOfTheStoredUser(String claim, boolean isLocal) throws Exception {
    PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    Tokens tokens =
        tokens(
            "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getEncoder().encodeToString(key.getKey().getEncoded())
                + "\n-----END PUBLIC KEY-----");
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(
        "{\"sub\":\"ann\",\"iss\":\"us\",\"aud\":\"quoin\",\"iat\":1,\"exp\":99999999999%s}"
            .formatted(claim.isEmpty() ? "" : ",\"" + claim + "\":true"));
    signature.setKey(key.getPrivateKey());
    signature.setAlgorithmHeaderValue("ES256");
    signature.setHeader("typ", "JWT");
    AccountTable table = new AccountTable(List.of(FakeAccounts.administrator("ann")));
    assertThat(
            tokens
                .check(signature.getCompactSerialization())
                .rights(table, Platform.system().clock())
                .isAdministrator())
        .isEqualTo(isLocal);
  }
}
