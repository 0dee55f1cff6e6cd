package dev.quoin.kv.server.access;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.security.Key;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jspecify.annotations.Nullable;

/**
 * JSON web tokens (RFC 7519), which name a user and are signed with a key that is known here. What
 * a key is for says the key, never the token. Thread-safe but for {@link #refresh}.
 */
final class Tokens {
  private static final System.Logger LOG = System.getLogger(Tokens.class.getName());

  /** How far the clocks of an issuer and a node may be apart. */
  private static final int SKEW_SECONDS = 30;

  /** Leaves 1 KiB for other fields in the 16 KiB that a handshake or request header may take. */
  private static final int LONGEST = 15 << 10;

  private static final int LONGEST_SUBJECT = 255;
  private static final Pattern FORM = Pattern.compile("eyJ[\\w-]*\\.[\\w-]+\\.[\\w-]*");
  private static final Pattern BETWEEN_ROLES = Pattern.compile("[\\s,]+");

  private final SecurityConfig.Tokens config;
  private final Path file;
  private final Platform platform;
  private volatile TokenKeys keys;
  private @Nullable String complaint;

  private Tokens(SecurityConfig.Tokens config, Path file, Platform platform) {
    this.config = config;
    this.file = file;
    this.platform = platform;
    this.keys = TokenKeys.read(file, platform.files());
  }

  /**
   * Reads the keys; returns null if there are to be none.
   *
   * @throws KvException INVALID_ARGUMENT if the file makes no sense
   */
  static @Nullable Tokens open(SecurityConfig.Tokens config, Platform platform) {
    Path file = config.keys();
    return file == null ? null : new Tokens(config, file, platform);
  }

  /** Returns whether a text looks like a token. */
  static boolean isToken(String text) {
    return text.length() <= LONGEST && FORM.matcher(text).matches();
  }

  /** Reads the file again; returns whether there are other keys. What makes no sense is logged. */
  boolean refresh() {
    try {
      TokenKeys found = TokenKeys.readAllowingNone(file, platform.files());
      complaint = null;
      if (found.content().equals(keys.content())) {
        return false;
      }
      keys = found;
      if (found.keys().isEmpty()) {
        LOG.log(
            System.Logger.Level.WARNING,
            "{0} has no usable key; all tokens are rejected until one is added",
            file);
      } else {
        LOG.log(System.Logger.Level.INFO, "loaded the changed token keys from {0}", file);
      }
      return true;
    } catch (KvException e) {
      String why = String.valueOf(e.getMessage());
      if (!why.equals(complaint)) {
        complaint = why;
        LOG.log(System.Logger.Level.WARNING, "the earlier keys stay in force, as of {0}", why);
      }
      return false;
    }
  }

  /**
   * Returns whom a token names.
   *
   * @throws KvException UNAUTHENTICATED with what is wrong with it
   */
  KnownUser check(String token) {
    if (!isToken(token)) {
      throw refused("is none", "a signed JSON web token of at most " + LONGEST + " characters");
    }
    TokenKeys known = keys;
    try {
      JwtContext read = consumer(known).process(token);
      JwtClaims claims = read.getJwtClaims();
      String name = claims.getSubject();
      checkSubject(name);
      List<String> roles = roles(claims);
      Key key = read.getJoseObjects().get(0).getKey();
      long untilMillis = claims.getExpirationTime().getValueInMillis() + SKEW_SECONDS * 1000L;
      return new KnownUser(
          name,
          untilMillis,
          table -> {
            if (!keys.has(key)) {
              return null;
            }
            AccountTable.User user = table.user(name);
            return roles != null ? table.of(roles) : user != null ? user.rights() : Rights.NONE;
          });
    } catch (InvalidJwtException e) {
      throw refusal(e);
    } catch (KvException e) {
      throw e;
    } catch (MalformedClaimException | RuntimeException e) {
      // Strangers decide what is parsed here.
      LOG.log(System.Logger.Level.DEBUG, "a token that makes no sense", e);
      throw refused("makes no sense", "the name of a user in 'sub', and a time in 'exp'");
    }
  }

  /** Whoever issues tokens has names of his own, such as {@code auth0|5f7c} and addresses. */
  private static void checkSubject(String name) {
    if (name.isBlank()
        || name.length() > LONGEST_SUBJECT
        || name.chars().anyMatch(Character::isISOControl)) {
      throw refused("names nobody", "a text of up to " + LONGEST_SUBJECT + " characters in 'sub'");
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

  /** Returns the roles that a token names; null if it leaves that to the user's own. */
  private @Nullable List<String> roles(JwtClaims claims) {
    List<Object> values = claims.flattenClaims().get(config.roles());
    if (values == null) {
      return null;
    }
    // A list element is one name: the group "billing admin" must not grant the role "admin".
    String text = textAt(claims.getClaimsMap(), config.roles());
    return text != null
        ? BETWEEN_ROLES.splitAsStream(text).toList()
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

  private KvException refusal(InvalidJwtException e) {
    if (e.hasErrorCode(ErrorCodes.EXPIRED)) {
      return refused("is over", "one that is valid still");
    }
    if (e.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
      return refused("is not valid yet", "one that is, by the clock of this node");
    }
    if (e.hasErrorCode(ErrorCodes.ISSUER_INVALID) || e.hasErrorCode(ErrorCodes.ISSUER_MISSING)) {
      return refused("is of somebody else", "iss = " + config.issuer());
    }
    if (e.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
        || e.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)) {
      return refused("is for somebody else", "aud = " + config.audience());
    }
    if (e.hasErrorCode(ErrorCodes.EXPIRATION_MISSING)
        || e.hasErrorCode(ErrorCodes.SUBJECT_MISSING)
        || e.hasErrorCode(ErrorCodes.MALFORMED_CLAIM)) {
      return refused("does not say enough", "the name of a user in 'sub', and a time in 'exp'");
    }
    return refused(
        "is not signed with a key of this node",
        "RS256, ES256, EdDSA or HS256 by a key of quoin.security.tokens");
  }

  private static KvException refused(String found, String expected) {
    return KvException.notApplied(
        ErrorCode.UNAUTHENTICATED, "the token " + found + " (expected: " + expected + ")");
  }
}
