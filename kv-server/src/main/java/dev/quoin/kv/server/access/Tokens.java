package dev.quoin.kv.server.access;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.server.config.JwksConfig;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import java.nio.file.Path;
import java.security.Key;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies JSON Web Tokens (RFC 7519) against the configured keys. The key determines the
 * algorithm, never the token. Thread-safe, except that {@link #refresh} must not be called
 * concurrently.
 */
final class Tokens {
  private static final System.Logger LOG = System.getLogger(Tokens.class.getName());

  /** The clock skew tolerated between the issuer and this node. */
  private static final int SKEW_SECONDS = 30;

  /** Leaves 1 KiB for other fields in the 16 KiB that a handshake or request header may take. */
  private static final int MAX_LENGTH = 15 << 10;

  private static final int MAX_SUBJECT_LENGTH = 255;

  /** The default issuer of {@code kv token create}, whose tokens name local users. */
  private static final String OWN_ISSUER = "quoin";

  private static final Pattern LOGIN_TYPE = Pattern.compile("(?i)(.*[/.-])?(at|id_token)\\+jwt");
  private static final Pattern ROLE_SEPARATOR = Pattern.compile("[\\s,]+");

  private final SecurityConfig.Tokens config;
  private final List<String> types;
  private final KeySource source;
  private final Platform platform;
  private final AtomicBoolean hasLoggedType = new AtomicBoolean();

  private Tokens(SecurityConfig.Tokens config, KeySource source, Platform platform) {
    this.types = config.types().stream().map(Tokens::plainType).toList();
    this.config = config;
    this.source = source;
    this.platform = platform;
  }

  /**
   * Returns null if tokens are disabled. Throws INVALID_ARGUMENT if a configured file is unusable.
   * Does not contact a JWKS URL.
   */
  static @Nullable Tokens open(SecurityConfig.Tokens config, SavedCopy copy, Platform platform) {
    Path file = config.keys();
    if (file != null) {
      return new Tokens(config, new KeyFile(file, platform.files()), platform);
    }
    JwksConfig jwks = config.jwks();
    return jwks == null
        ? null
        : new Tokens(config, new FetchedKeys(jwks, copy, platform), platform);
  }

  static boolean isToken(String text) {
    return parse(text) != null;
  }

  /** Returns null unless the text is a JWS in compact form. It may be a password instead. */
  private static @Nullable JsonWebSignature parse(String text) {
    if (text.length() > MAX_LENGTH) {
      return null;
    }
    try {
      JsonWebSignature signature = new JsonWebSignature();
      signature.setCompactSerialization(text);
      return signature.getAlgorithmHeaderValue() == null ? null : signature;
    } catch (JoseException | RuntimeException malformed) {
      return null;
    }
  }

  /** See {@link KeySource#age}. */
  Duration age() {
    return source.age();
  }

  /** See {@link KeySource#isStale}. */
  boolean isStale() {
    return source.isStale();
  }

  /** See {@link KeySource#isLoaded}. */
  boolean isLoaded() {
    return source.isLoaded();
  }

  /** See {@link KeySource#tls}. */
  @Nullable Tls tls() {
    return source.tls();
  }

  /** See {@link KeySource#refresh}. */
  boolean refresh() {
    return source.refresh();
  }

  /**
   * Like {@link #check}, but first lets the source look for a key that it does not have yet. Also
   * fails with UNAVAILABLE or OVERLOADED if the source cannot. Does not block.
   */
  CompletableFuture<AuthenticatedUser> authenticate(String token) {
    TokenKeys known = source.keys();
    try {
      return CompletableFuture.completedFuture(check(token));
    } catch (KvException refusal) {
      JsonWebSignature signature = parse(token);
      String keyId =
          signature != null && signature.getObjectHeader("kid") instanceof String id ? id : null;
      boolean mayHaveNewKey =
          signature != null
              && (keyId == null
                  ? Futures.hasCause(refusal, UnresolvableKeyException.class)
                  : !known.hasCandidate(keyId));
      if (!mayHaveNewKey) {
        return CompletableFuture.failedFuture(refusal);
      }
      return source.catchUp(known, keyId).thenApply(done -> check(token));
    }
  }

  /** Verifies a token and returns its user. Throws UNAUTHENTICATED if the token is invalid. */
  AuthenticatedUser check(String token) {
    if (!isToken(token)) {
      throw refused("is not a signed JSON Web Token of at most " + MAX_LENGTH + " characters");
    }
    TokenKeys known = source.keys();
    try {
      JwtContext read = consumer(known).process(token);
      JwtClaims claims = read.getJwtClaims();
      String name = claims.getSubject();
      checkSubject(name);
      checkType(read.getJoseObjects().get(0).getHeader("typ"), claims);
      boolean isLocal = namesLocalUser(read);
      List<String> bound = config.subjects().get(name);
      List<String> roles = bound != null ? bound : roles(claims);
      Key key = read.getJoseObjects().get(0).getKey();
      long untilMillis = claims.getExpirationTime().getValueInMillis() + SKEW_SECONDS * 1000L;
      return new AuthenticatedUser(
          name,
          isLocal ? "" : config.issuer(),
          untilMillis,
          table -> {
            if (!source.keys().has(key)) {
              return null;
            }
            AccountTable.User user = isLocal ? table.user(name) : null;
            return roles != null ? table.of(roles) : user != null ? user.rights() : Rights.NONE;
          });
    } catch (InvalidJwtException e) {
      // Other causes may quote the token.
      throw new KvException(
          ErrorCode.UNAUTHENTICATED,
          Outcome.NOT_APPLIED,
          "the token " + problem(e),
          e.getCause() instanceof UnresolvableKeyException noKey ? noKey : null);
    } catch (KvException e) {
      throw e;
    } catch (MalformedClaimException | RuntimeException e) {
      // The input is untrusted, so any parser exception means that the token is malformed.
      // Its message may quote the token.
      LOG.log(System.Logger.Level.DEBUG, "rejected a malformed token: " + e.getClass().getName());
      throw refused("is malformed; it needs a user name in 'sub' and an expiry time in 'exp'");
    }
  }

  /**
   * Rejects the tokens that a provider signs for other purposes (RFC 8725, section 3.11). Logout
   * tokens and security events need not declare a type, but have the claim "events" (RFC 8417).
   */
  private void checkType(@Nullable String type, JwtClaims claims) {
    if (claims.getClaimValue("events") instanceof Map) {
      throw refused("is not an access token or an ID token");
    }
    String plain = type == null ? "" : plainType(type);
    if (plain.endsWith("+jwt") && !LOGIN_TYPE.matcher(plain).matches() && !types.contains(plain)) {
      KvException refusal =
          refused(
              "is not an access token or an ID token; to accept its type \"%s\", add it to quoin.security.tokens.types"
                  .formatted(plain));
      if (!hasLoggedType.getAndSet(true)) {
        LOG.log(System.Logger.Level.WARNING, "rejected a login: " + refusal.getMessage());
      }
      throw refusal;
    }
  }

  /** A media type ignores case, and may omit its prefix (RFC 7515, section 4.1.9). */
  private static String plainType(String type) {
    return type.toLowerCase(Locale.ROOT).replaceFirst("^application/", "");
  }

  /**
   * Returns whether {@code kv} issued a token. Whatever a provider's URL vouches for is not local.
   */
  private boolean namesLocalUser(JwtContext token) {
    if (config.issuer().equals(OWN_ISSUER) || config.keys() == null) {
      return config.issuer().equals(OWN_ISSUER);
    }
    return token.getJwtClaims().getClaimValue(Accounts.LOCAL_USER_CLAIM) instanceof Boolean marked
        && marked;
  }

  /** Allows any printable subject, because issuers use emails or IDs like {@code auth0|5f7c}. */
  private static void checkSubject(String name) {
    if (name.isBlank()
        || name.length() > MAX_SUBJECT_LENGTH
        || name.chars().anyMatch(Character::isISOControl)) {
      throw refused(
          "has an invalid 'sub' claim (expected: 1 to "
              + MAX_SUBJECT_LENGTH
              + " printable characters)");
    }
  }

  private JwtConsumer consumer(TokenKeys known) {
    return new JwtConsumerBuilder()
        .setVerificationKeyResolver((signature, nesting) -> known.find(signature))
        .setJwsAlgorithmConstraints(
            ConstraintType.PERMIT,
            AlgorithmIdentifiers.RSA_USING_SHA256,
            AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256,
            AlgorithmIdentifiers.EDDSA,
            AlgorithmIdentifiers.HMAC_SHA256)
        .setExpectedIssuer(config.issuer())
        .setExpectedAudience(config.audience())
        .setRequireSubject()
        .setRequireExpirationTime()
        .setEvaluationTime(NumericDate.fromMilliseconds(platform.clock().wallMillis()))
        .setAllowedClockSkewInSeconds(SKEW_SECONDS)
        .build();
  }

  /** Returns the token's roles, or null if it has no roles claim. */
  private @Nullable List<String> roles(JwtClaims claims) {
    List<Object> values = claims.flattenClaims().get(config.roles());
    if (values == null) {
      return null;
    }
    // A list element is one name: the group "billing admin" must not grant the role "admin".
    String text = textAt(claims.getClaimsMap(), config.roles());
    return text != null
        ? ROLE_SEPARATOR.splitAsStream(text).toList()
        : values.stream().map(String::valueOf).toList();
  }

  /** Returns the claim at a dotted path if it is a string. Names may contain dots themselves. */
  private static @Nullable String textAt(Map<?, ?> claims, String path) {
    if (claims.get(path) instanceof String text) {
      return text;
    }
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
        return textAt(nested, path.substring(dot + 1));
      }
    }
    return null;
  }

  private String problem(InvalidJwtException e) {
    if (e.hasErrorCode(ErrorCodes.EXPIRED)) {
      return "has expired";
    }
    if (e.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
      return "is not valid yet according to this node's clock";
    }
    if (e.hasErrorCode(ErrorCodes.ISSUER_INVALID) || e.hasErrorCode(ErrorCodes.ISSUER_MISSING)) {
      return "has a wrong or missing issuer (expected: iss = " + config.issuer() + ")";
    }
    if (e.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
        || e.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)) {
      return "has a wrong or missing audience (expected: aud = " + config.audience() + ")";
    }
    if (e.hasErrorCode(ErrorCodes.EXPIRATION_MISSING)
        || e.hasErrorCode(ErrorCodes.SUBJECT_MISSING)
        || e.hasErrorCode(ErrorCodes.MALFORMED_CLAIM)) {
      return "has missing or malformed claims; it needs a user name in 'sub' and an expiry time in"
          + " 'exp'";
    }
    return "is not signed with a trusted key (expected: RS256, ES256, EdDSA or HS256 with a key from"
        + " quoin.security.tokens."
        + (config.keys() != null ? "keys)" : "jwks.url)");
  }

  private static KvException refused(String problem) {
    return KvException.notApplied(ErrorCode.UNAUTHENTICATED, "the token " + problem);
  }
}
