package dev.quoin.kv.server.access;

import dev.quoin.kv.server.dispatch.Tenant;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated user. The user's rights are resolved again whenever the accounts change, so that
 * changes apply to open connections. Thread-safe.
 */
final class AuthenticatedUser implements Tenant {
  private record CachedRights(AccountTable table, @Nullable Rights rights) {}

  private final String name;
  private final String issuer;
  private final String qualifiedName;
  private final long expiresAtMillis;
  private final Function<AccountTable, @Nullable Rights> rights;
  private volatile @Nullable CachedRights cached;

  /** {@code rights} returns null for revoked credentials. They expire by the wall clock. */
  AuthenticatedUser(
      String name,
      String issuer,
      long expiresAtMillis,
      Function<AccountTable, @Nullable Rights> rights) {
    this.name = name;
    this.issuer = issuer;
    this.qualifiedName = (issuer.isEmpty() ? "user/" : "subject/") + name;
    this.expiresAtMillis = expiresAtMillis;
    this.rights = rights;
  }

  /** Returns a user who stays authenticated as long as the account has this password hash. */
  static AuthenticatedUser byPassword(String name, String hash) {
    return new AuthenticatedUser(
        name,
        "",
        Long.MAX_VALUE,
        table -> {
          AccountTable.User user = table.user(name);
          return user != null && user.password().equals(hash) ? user.rights() : null;
        });
  }

  /** Returns the user that a certificate names, who has rights only while the account exists. */
  static AuthenticatedUser byCertificate(String name, long expiresAtMillis) {
    return new AuthenticatedUser(
        name,
        "",
        expiresAtMillis,
        table -> {
          AccountTable.User user = table.user(name);
          return user == null ? null : user.rights();
        });
  }

  @Override
  public String name() {
    return name;
  }

  /** Returns the provider whose subject this is, or an empty string for a local user. */
  String issuer() {
    return issuer;
  }

  @Override
  public String qualifiedName() {
    return qualifiedName;
  }

  /** Returns the user's current rights, or null if the user must authenticate again. */
  @Nullable Rights rights(AccountTable table, Clock clock) {
    if (expiresAtMillis != Long.MAX_VALUE && clock.wallMillis() >= expiresAtMillis) {
      return null;
    }
    CachedRights last = cached;
    if (last == null || last.table != table) {
      last = new CachedRights(table, rights.apply(table));
      cached = last;
    }
    return last.rights;
  }
}
