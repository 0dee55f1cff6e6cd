package dev.quoin.kv.server.config;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The authentication and audit configuration ({@code quoin.security}). Immutable.
 *
 * @param enabled whether clients must authenticate
 * @param administrator the name of the user to create if there is no administrator
 * @param password that user's password; empty to create no user
 * @param audit the audit log configuration
 * @param tokens the token configuration
 */
public record SecurityConfig(
    boolean enabled, String administrator, String password, Audit audit, Tokens tokens) {

  private static final int MAX_FILES = 1000;

  /**
   * The audit log configuration.
   *
   * @param file the log file, or null to disable the log
   * @param reads whether reads are logged too
   * @param maxBytes the size at which the file is rotated
   * @param files the number of files to keep, including the current one
   */
  public record Audit(@Nullable Path file, boolean reads, long maxBytes, int files) {}

  /**
   * The configuration of authentication with JSON Web Tokens.
   *
   * @param keys the file with the verification keys, or null if there is none
   * @param issuer the required {@code iss} claim
   * @param audience the required {@code aud} claim
   * @param roles the name of the claim that lists the user's roles
   * @param jwks where to fetch the keys if there is no file, or null
   * @param subjects the roles of tokens by their {@code sub} claim, which replace any other roles
   * @param types the types of tokens to accept besides the standard ones
   */
  public record Tokens(
      @Nullable Path keys,
      String issuer,
      String audience,
      String roles,
      @Nullable JwksConfig jwks,
      Map<String, List<String>> subjects,
      List<String> types) {

    /** Copies the collections. */
    public Tokens {
      Map<String, List<String>> copy = new HashMap<>();
      subjects.forEach((subject, names) -> copy.put(subject, List.copyOf(names)));
      subjects = Map.copyOf(copy);
      types = List.copyOf(types);
    }

    /** Returns whether there is a key file or a JWKS URL. Otherwise, all tokens are rejected. */
    public boolean hasKeys() {
      return keys != null || jwks != null;
    }
  }

  /** Returns whether no administrator password, audit file or token keys are configured. */
  public boolean isEmpty() {
    return password.isEmpty() && audit.file() == null && !tokens.hasKeys();
  }

  /** Omits the password, to keep it out of logs. */
  @Override
  public String toString() {
    return "SecurityConfig[enabled=%s, administrator=%s]".formatted(enabled, administrator);
  }

  static SecurityConfig read(Settings settings) {
    boolean enabled = settings.flag("enabled");
    Settings first = settings.block("administrator");
    String name = first.identifier("name");
    String password = first.text("password");
    first.rejectUnknown();
    Settings audit = settings.block("audit");
    Audit auditConfig =
        new Audit(
            audit.text("file").isEmpty() ? null : audit.path("file"),
            audit.flag("reads"),
            audit.size("max-size", 1 << 10, 1L << 40),
            audit.number("files", 1, MAX_FILES));
    audit.rejectUnknown();
    Settings tokens = settings.block("tokens");
    Tokens tokenConfig =
        new Tokens(
            tokens.text("keys").isEmpty() ? null : tokens.path("keys"),
            tokens.name("issuer"),
            tokens.name("audience"),
            tokens.name("roles"),
            JwksConfig.read(tokens.block("jwks")),
            subjects(tokens.block("subjects")),
            tokens.words("types", "a list of token types in double quotes"));
    tokens.rejectUnknown();
    if (tokenConfig.keys() != null && tokenConfig.jwks() != null) {
      throw tokens.unexpected("keys", "no key file, because jwks.url is set; set only one of them");
    }
    settings.rejectUnknown();
    return new SecurityConfig(enabled, name, password, auditConfig, tokenConfig);
  }

  private static Map<String, List<String>> subjects(Settings settings) {
    Map<String, List<String>> subjects = new HashMap<>();
    String expected = "a list of role names, such as [clerk], after a subject in double quotes";
    settings.names().forEach(name -> subjects.put(name, settings.identifiers(name, expected)));
    return subjects;
  }
}
