package dev.quoin.kv.spi.transport;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The credentials with which a client authenticates: a user name and password, or a bearer token.
 *
 * @param name the user name; empty for a token and for {@link #NONE}
 * @param password the password or the token
 */
public record Credentials(String name, String password) {
  /** The credentials of an anonymous client. */
  public static final Credentials NONE = new Credentials("", "");

  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";

  /** Returns credentials that consist of a JSON Web Token. */
  public static Credentials ofToken(String token) {
    return new Credentials("", token);
  }

  /**
   * Parses an HTTP {@code Authorization} header with the scheme {@code Basic} (RFC 7617) or {@code
   * Bearer} (RFC 6750). Returns {@link #NONE} if the header is null, is malformed or uses another
   * scheme.
   */
  public static Credentials ofHeader(@Nullable String header) {
    return header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? ofToken(header.substring(BEARER.length()).strip())
        : ofBasic(header);
  }

  /** Returns these credentials as the value of an HTTP {@code Authorization} header. */
  public String toHeader() {
    return isToken() ? BEARER + password : toBasic();
  }

  /** Parses a {@code Basic} header value, returning {@link #NONE} for null or anything else. */
  public static Credentials ofBasic(@Nullable String header) {
    if (header == null || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return NONE;
    }
    String both;
    try {
      byte[] bytes = Base64.getDecoder().decode(header.substring(BASIC.length()).strip());
      both = new String(bytes, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return NONE;
    }
    int colon = both.indexOf(':');
    return colon < 0 ? NONE : new Credentials(both.substring(0, colon), both.substring(colon + 1));
  }

  /** Returns these credentials as a {@code Basic} header value. */
  public String toBasic() {
    byte[] both = (name + ":" + password).getBytes(StandardCharsets.UTF_8);
    return BASIC + Base64.getEncoder().encodeToString(both);
  }

  /** Returns whether these credentials are anonymous. */
  public boolean isNone() {
    return name.isEmpty() && password.isEmpty();
  }

  /** Returns whether these credentials are a bearer token. */
  public boolean isToken() {
    return name.isEmpty() && !password.isEmpty();
  }

  /** Returns a description that omits the password or token, and so is safe to log. */
  @Override
  public String toString() {
    return isNone() ? "no credentials" : isToken() ? "a token" : "credentials of " + name;
  }
}
