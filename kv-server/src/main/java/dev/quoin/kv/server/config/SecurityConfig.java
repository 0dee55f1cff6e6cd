package dev.quoin.kv.server.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node asks who calls, and what follows from it. Immutable.
 *
 * @param enabled whether only users may do anything
 * @param administrator the name of the first user, who is made while there is none
 * @param password his password; empty to make nobody
 * @param audit what is noted of who does what
 * @param tokens which tokens say who somebody is
 */
public record SecurityConfig(
    boolean enabled, String administrator, String password, Audit audit, Tokens tokens) {
  /** Of a node that takes requests from everybody. */
  static final SecurityConfig OFF =
      new SecurityConfig(false, "admin", "", new Audit(null, false, 1, 1));

  private static final int MAX_FILES = 1000;

  /**
   * The audit log.
   *
   * @param file where it is; null for none
   * @param reads whether reads are noted, too
   * @param maxBytes how long a file becomes
   * @param files how many files are kept
   */
  public record Audit(@Nullable Path file, boolean reads, long maxBytes, int files) {}

  /**
   * JSON web tokens.
   *
   * @param keys the file with the keys that sign them; null if no tokens are taken
   * @param issuer who must have issued them
   * @param audience for whom they must be
   * @param roles the claim with the roles of whom they name
   */
  public record Tokens(@Nullable Path keys, String issuer, String audience, String roles) {
    static final Tokens NONE = new Tokens(null, "quoin", "quoin", "roles");
  }

  /** Makes that of a node that takes no tokens. */
  public SecurityConfig(boolean enabled, String administrator, String password, Audit audit) {
    this(enabled, administrator, password, audit, Tokens.NONE);
  }

  /** Returns whether it says nothing that would be of use if it were enabled. */
  public boolean isEmpty() {
    return password.isEmpty() && audit.file() == null && tokens.keys() == null;
  }

  /** Keeps the password out of logs. */
  @Override
  public String toString() {
    return "SecurityConfig[enabled=%s, administrator=%s]".formatted(enabled, administrator);
  }

  static SecurityConfig read(Settings settings) {
    boolean enabled = settings.flag("enabled");
    Settings first = settings.block("administrator");
    String name = first.identifier("name");
    String password = first.text("password");
    first.refuseOthers();
    Settings audit = settings.block("audit");
    Audit noted =
        new Audit(
            audit.text("file").isEmpty() ? null : audit.path("file"),
            audit.flag("reads"),
            audit.size("max-size", 1 << 10, 1L << 40),
            audit.number("files", 1, MAX_FILES));
    audit.refuseOthers();
    Settings tokens = settings.block("tokens");
    Tokens taken =
        new Tokens(
            tokens.text("keys").isEmpty() ? null : tokens.path("keys"),
            tokens.name("issuer"),
            tokens.name("audience"),
            tokens.name("roles"));
    tokens.refuseOthers();
    settings.refuseOthers();
    return new SecurityConfig(enabled, name, password, noted, taken);
  }
}
