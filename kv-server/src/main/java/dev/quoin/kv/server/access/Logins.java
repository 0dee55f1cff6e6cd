package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/** Verifies passwords, tokens and certificates, and records each login. Thread-safe. */
final class Logins {
  /** User names accepted with any token. Redis clients send "default". */
  private static final Set<String> ANY_NAME = Set.of("", "default");

  private static final int MAX_VERIFIED = 10_000;

  private final @Nullable Tokens tokens;
  private final KnownAccounts accounts;
  private final UnaryOperator<String> passwordHash;
  private final AuditLog audit;
  private final DispatchListener listener;
  private final Clock clock;
  private final PasswordChecks checks;
  private final CredentialHasher hasher = new CredentialHasher();

  /** Verified credentials by their hash, so that they are not checked again for each connection. */
  private final Map<Bytes, AuthenticatedUser> verified = new ConcurrentHashMap<>();

  Logins(
      @Nullable Tokens tokens,
      KnownAccounts accounts,
      UnaryOperator<String> passwordHash,
      AuditLog audit,
      DispatchListener listener,
      Platform platform) {
    this.tokens = tokens;
    this.accounts = accounts;
    this.passwordHash = passwordHash;
    this.audit = audit;
    this.listener = listener;
    this.clock = platform.clock();
    this.checks = new PasswordChecks(platform.scheduler());
  }

  /** Verifies a password or a token. Does not block. */
  CompletableFuture<Identity> identify(Credentials credentials, String client, AccountTable known) {
    Bytes fingerprint = hasher.of(credentials);
    AuthenticatedUser before = verified.get(fingerprint);
    if (before != null && before.rights(known, clock) != null) {
      audit.login(before, client, null);
      return CompletableFuture.completedFuture(before);
    }
    boolean isToken =
        credentials.isToken() || (tokens != null && Tokens.isToken(credentials.password()));
    CompletableFuture<Identity> identified = new CompletableFuture<>();
    var _ =
        (isToken ? byToken(credentials) : byPassword(credentials, fingerprint, client, known))
            .whenComplete((found, failure) -> {
              if (found != null) {
                audit.login(found, client, null);
                // The number of valid passwords is bounded by the accounts.
                if (!isToken || verified.size() < MAX_VERIFIED) {
                  verified.put(fingerprint, found);
                }
                identified.complete(found);
                return;
              }
              Throwable reason = Futures.unwrap(failure);
              ErrorCode code = reason instanceof KvException e ? e.code() : ErrorCode.INTERNAL;
              if (code != ErrorCode.OVERLOADED) {
                audit.failedLogin(credentials.name(), client, code);
              }
              listener.refused(RequestKind.PING, code, 0);
              identified.completeExceptionally(reason);
            });
    return identified;
  }

  private CompletableFuture<AuthenticatedUser> byPassword(
      Credentials presented, Bytes fingerprint, String client, AccountTable known) {
    AccountTable.User user = known.user(presented.name());
    String hash = user == null ? "" : user.password();
    KvException wrong =
        accounts.rejection(
            unauthenticated("wrong user name or password for '" + presented.name() + "'"));
    return checks
        .add(
            client,
            presented.name(),
            fingerprint.concat(Bytes.utf8(hash)),
            () -> matches(user, presented.password(), fingerprint, known))
        .thenApply(isValid -> {
          if (!isValid) {
            throw wrong;
          }
          return AuthenticatedUser.byPassword(presented.name(), hash);
        });
  }

  private boolean matches(
      AccountTable.@Nullable User user, String password, Bytes fingerprint, AccountTable known) {
    if (user == null) {
      // Takes as long as a check, so that response times do not reveal which users exist.
      var _ = passwordHash.apply(password);
      return false;
    }
    AuthenticatedUser meanwhile = verified.get(fingerprint);
    return (meanwhile != null && meanwhile.rights(known, clock) != null)
        || PasswordHash.matches(user.password(), password);
  }

  /**
   * Verifies a token on the calling thread, which takes only about 100 µs. If its key must be
   * fetched first, the fetching thread verifies it.
   */
  private CompletableFuture<AuthenticatedUser> byToken(Credentials presented) {
    return tokens != null
        ? tokens
            .authenticate(presented.password())
            .thenApply(found -> checkOwner(found, presented.name()))
        : CompletableFuture.failedFuture(
            unauthenticated(
                "this node does not accept tokens; log in with a user name and password, or"
                    + " configure quoin.security.tokens"));
  }

  private static AuthenticatedUser checkOwner(AuthenticatedUser found, String name) {
    if (!ANY_NAME.contains(name) && !name.equals(found.name())) {
      throw unauthenticated(
          "the token belongs to user '%s', not '%s'".formatted(found.name(), name));
    }
    return found;
  }

  /** Returns the user that a verified certificate names, who need not exist. */
  Identity identify(X509Certificate certificate, String client) {
    AuthenticatedUser user =
        AuthenticatedUser.byCertificate(
            commonName(certificate.getSubjectX500Principal().getName()),
            certificate.getNotAfter().toInstant().toEpochMilli());
    AccountTable known = accounts.table();
    audit.login(
        user,
        client,
        known == null
            ? ErrorCode.UNAVAILABLE
            : user.rights(known, clock) == null ? ErrorCode.UNAUTHENTICATED : null);
    return user;
  }

  /** Forgets the credentials that have expired or been revoked. */
  void retainValid(AccountTable known) {
    verified.values().removeIf(user -> user.rights(known, clock) == null);
  }

  static KvException unauthenticated(String reason) {
    return KvException.notApplied(ErrorCode.UNAUTHENTICATED, reason);
  }

  /** Returns the common name in a subject like {@code CN=alice,O=Example}, or "" if absent. */
  private static String commonName(String subject) {
    try {
      // LdapName lists the most specific component last.
      String name = "";
      for (Rdn part : new LdapName(subject).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          name = String.valueOf(part.getValue());
        }
      }
      return name;
    } catch (InvalidNameException e) {
      return "";
    }
  }

  /** Hashes credentials, so that they can be recognized again without being stored. Thread-safe. */
  private static final class CredentialHasher {
    private final byte[] salt = new byte[32];

    CredentialHasher() {
      new SecureRandom().nextBytes(salt);
    }

    /** Returns a SHA-256 hash with a salt that is unique to this instance. */
    Bytes of(Credentials credentials) {
      try {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(salt);
        digest.update(credentials.name().getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
        return Bytes.copyOf(digest.digest(credentials.password().getBytes(StandardCharsets.UTF_8)));
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("SHA-256 is not available", e);
      }
    }
  }
}
