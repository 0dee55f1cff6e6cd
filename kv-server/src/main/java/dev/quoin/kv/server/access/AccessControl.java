package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients and authorizes their requests, for all transports, before passing the
 * requests to the next handler. Accounts are reloaded from the store or cluster twice a second.
 * Thread-safe.
 */
public final class AccessControl implements RequestHandler, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AccessControl.class.getName());
  private static final Duration PERIOD = Duration.ofMillis(500);

  /** Checked for unknown users, so that response times do not reveal which users exist. */
  private static final String DUMMY_HASH = PasswordHash.of("nobody's");

  /** User names accepted with any token. Redis clients send "default". */
  private static final Set<String> ANY_NAME = Set.of("", "default");

  private static final int MAX_VERIFIED = 10_000;
  private static final String NO_CREDENTIALS =
      "authentication required; provide a user name and password, or a token";

  private final RequestHandler node;
  private final SecurityConfig config;
  private final Platform platform;
  private final AuditLog audit;
  private final DispatchListener listener;
  private final PasswordChecks checks;
  private final CredentialHasher hasher = new CredentialHasher();

  /** Verified credentials by their hash, so that they are not checked again for each connection. */
  private final ConcurrentHashMap<Bytes, AuthenticatedUser> verified = new ConcurrentHashMap<>();

  private final @Nullable Tokens tokens;

  private volatile @Nullable AccountTable table;
  private volatile @Nullable Cancellable next;
  private volatile @Nullable Cancellable nextKeyRefresh;
  private volatile boolean closed;
  private volatile boolean hasWarned;

  private AccessControl(
      RequestHandler node,
      SecurityConfig config,
      Platform platform,
      @Nullable Tokens tokens,
      AuditLog audit,
      DispatchListener listener) {
    this.listener = listener;
    this.node = node;
    this.config = config;
    this.platform = platform;
    this.tokens = tokens;
    this.audit = audit;
    this.checks = new PasswordChecks(platform.scheduler());
  }

  /**
   * Starts loading the accounts. Requests fail with UNAVAILABLE until they are loaded.
   *
   * @param node handles the authorized requests
   * @param listener is notified of rejected requests
   * @throws KvException IO_ERROR if the audit log cannot be opened; INVALID_ARGUMENT if the token
   *     keys cannot be read
   */
  public static AccessControl start(
      RequestHandler node, SecurityConfig config, Platform platform, DispatchListener listener) {
    Tokens tokens = Tokens.open(config.tokens(), platform);
    AuditLog audit = AuditLog.open(config.audit(), platform);
    AccessControl control = new AccessControl(node, config, platform, tokens, audit, listener);
    control.refresh();
    if (tokens != null) {
      control.refreshKeys(tokens);
    }
    return control;
  }

  /**
   * Checks the files that tokens need, without contacting a JWKS URL. Throws INVALID_ARGUMENT if
   * they are unusable.
   */
  public static void checkKeys(SecurityConfig config, Platform platform) {
    Tokens.open(config.tokens(), platform);
  }

  // ---- Authentication

  @Override
  public boolean asksForIdentity() {
    return true;
  }

  @Override
  public CompletableFuture<Identity> identify(Credentials credentials, String client) {
    if (credentials.isNone()) {
      audit.login("", client, false);
      return CompletableFuture.failedFuture(unauthenticated(NO_CREDENTIALS));
    }
    AccountTable known = table;
    if (known == null || isBeingCreated(credentials.name(), known)) {
      return CompletableFuture.failedFuture(notLoadedYet());
    }
    Bytes fingerprint = hasher.of(credentials);
    AuthenticatedUser before = verified.get(fingerprint);
    if (before != null && before.rights(known, platform.clock()) != null) {
      audit.repeatedLogin(before.name(), client);
      return CompletableFuture.completedFuture(before);
    }
    if (credentials.isToken() || (tokens != null && Tokens.isToken(credentials.password()))) {
      return byToken(credentials, fingerprint, client);
    }
    AccountTable.User user = known.user(credentials.name());
    CompletableFuture<Identity> identified = new CompletableFuture<>();
    boolean isQueued =
        checks.add(
            client,
            () -> {
              AuthenticatedUser cachedUser = verified.get(fingerprint);
              if (cachedUser != null && cachedUser.rights(known, platform.clock()) != null) {
                identified.complete(cachedUser);
                return;
              }
              String hash = user == null ? DUMMY_HASH : user.password();
              boolean isValid = PasswordHash.matches(hash, credentials.password()) && user != null;
              audit.login(credentials.name(), client, isValid);
              if (isValid) {
                AuthenticatedUser found = AuthenticatedUser.byPassword(credentials.name(), hash);
                verified.put(fingerprint, found);
                identified.complete(found);
              } else {
                listener.refused(RequestKind.PING, ErrorCode.UNAUTHENTICATED, 0);
                identified.completeExceptionally(
                    unauthenticated(
                        "wrong user name or password for '" + credentials.name() + "'"));
              }
            });
    return isQueued
        ? identified
        : CompletableFuture.failedFuture(
            KvException.notApplied(
                ErrorCode.OVERLOADED, "too many password checks are queued; try again later"));
  }

  /** The first administrator may log in before its account is stored, and should then retry. */
  private boolean isBeingCreated(String name, AccountTable known) {
    return name.equals(config.administrator())
        && !config.password().isEmpty()
        && known.user(name) == null
        && !known.hasAdministrator();
  }

  /**
   * Verifies a token on the calling thread, which takes only about 100 µs. If its key must be
   * fetched first, the fetching thread verifies it.
   */
  private CompletableFuture<Identity> byToken(
      Credentials presented, Bytes fingerprint, String client) {
    CompletableFuture<AuthenticatedUser> checked =
        tokens != null
            ? tokens.authenticate(presented.password())
            : CompletableFuture.failedFuture(
                unauthenticated(
                    "this node does not accept tokens; log in with a user name and password, or"
                        + " configure quoin.security.tokens"));
    CompletableFuture<Identity> identified = new CompletableFuture<>();
    var unused =
        checked
            .thenApply(found -> checkOwner(found, presented.name()))
            .whenComplete(
                (found, failure) -> {
                  if (found != null) {
                    audit.login(found.name(), client, true);
                    if (verified.size() < MAX_VERIFIED) {
                      verified.put(fingerprint, found);
                    }
                    identified.complete(found);
                    return;
                  }
                  Throwable reason = Futures.unwrap(failure);
                  audit.login(presented.name(), client, false);
                  listener.refused(
                      RequestKind.PING,
                      reason instanceof KvException e ? e.code() : ErrorCode.UNAUTHENTICATED,
                      0);
                  identified.completeExceptionally(reason);
                });
    return identified;
  }

  private static AuthenticatedUser checkOwner(AuthenticatedUser found, String name) {
    if (!ANY_NAME.contains(name) && !name.equals(found.name())) {
      throw unauthenticated(
          "the token belongs to user '%s', not '%s'".formatted(found.name(), name));
    }
    return found;
  }

  @Override
  public Identity identifyCertificate(X509Certificate certificate, String client) {
    String name = commonName(certificate.getSubjectX500Principal().getName());
    AccountTable known = table;
    audit.login(name, client, known != null && known.user(name) != null);
    return AuthenticatedUser.byCertificate(
        name, certificate.getNotAfter().toInstant().toEpochMilli());
  }

  @Override
  public boolean isValid(Identity who) {
    return rights(who, table) != null;
  }

  private static KvException unauthenticated(String reason) {
    return KvException.notApplied(ErrorCode.UNAUTHENTICATED, reason);
  }

  private static KvException invalidIdentity(Identity who) {
    return who == Identity.NOBODY
        ? unauthenticated(NO_CREDENTIALS)
        : unauthenticated(
            "user '%s' does not exist, or the credentials are no longer valid"
                .formatted(who.name()));
  }

  private static KvException notLoadedYet() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "the node has not loaded its user accounts yet; try again");
  }

  // ---- Authorization

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    Arrival admitted = admitted(new Arrival(context, request, responder));
    if (admitted != null) {
      node.handle(admitted.context(), admitted.request(), admitted.responder());
    }
  }

  @Override
  public void handleAll(List<Arrival> arrivals) {
    List<Arrival> all = new ArrayList<>(arrivals.size());
    for (Arrival arrival : arrivals) {
      Arrival admitted = admitted(arrival);
      if (admitted != null) {
        all.add(admitted);
      }
    }
    if (!all.isEmpty()) {
      node.handleAll(all);
    }
  }

  @Override
  public @Nullable KvException authorize(Identity who, String client, Request request) {
    KvException reason = table == null ? notLoadedYet() : denial(who, request);
    if (reason != null) {
      listener.refused(RequestKind.of(request), reason.code(), 0);
      audit.record(request, Response.Failed.of(reason), who, client);
    }
    return reason;
  }

  @Override
  public void rejected(String command, String keyspace, String client) {
    listener.refused(RequestKind.PING, ErrorCode.UNAUTHENTICATED, 0);
    audit.unauthenticated(command, keyspace, client);
  }

  /** Returns the request to pass on, or null if it has been rejected. */
  private @Nullable Arrival admitted(Arrival arrival) {
    Request request = arrival.request();
    RequestType type = RequestType.of(request);
    Responder responder = arrival.responder();
    AccountTable known = table;
    Identity who = responder.identity();
    Rights rights = rights(who, known);
    if (rights == null) {
      if (type == RequestType.PING) {
        return arrival;
      }
      refuse(arrival, known == null ? notLoadedYet() : invalidIdentity(who));
      return null;
    }
    Responder filtered = ReadableKeys.of(request, rights, responder);
    if (type == RequestType.MANY) {
      PartialAuthorization selection =
          PartialAuthorization.of((Request.Many) request, rights, who.name());
      if (selection != null) {
        return selection.admitted(arrival.context(), audit.auditAlways(request, filtered));
      }
    } else {
      String missing = rights.missing(request);
      if (missing != null) {
        refuse(arrival, forbidden(who.name(), missing));
        return null;
      }
    }
    Responder audited = audit.auditIfNeeded(request, filtered);
    if (type == RequestType.SCAN || type == RequestType.WATCH) {
      audited =
          new StreamAuthorizer(
              () -> denial(responder.identity(), request),
              reason -> refuse(arrival, reason),
              audited);
    }
    if (type.access() == RequestType.Access.READ_SOME) {
      return new Arrival(asUser(arrival.context(), who), rights.readable(request), audited);
    } else if (type == RequestType.READ_SNAPSHOT || type == RequestType.CLOSE_SNAPSHOT) {
      return new Arrival(asUser(arrival.context(), who), request, audited);
    }
    return audited == responder ? arrival : new Arrival(arrival.context(), request, audited);
  }

  /** Names the user, who owns the snapshots of the request, whatever the client has claimed. */
  private static RequestContext asUser(RequestContext context, Identity who) {
    return new RequestContext(
        context.deadlineNanos(),
        RequestContext.NO_SESSION,
        0,
        0,
        who.name(),
        context.trace(),
        context.readToken(),
        0,
        context.hops());
  }

  /** Returns a user's rights, or null if unauthenticated or the accounts are not loaded. */
  private @Nullable Rights rights(Identity who, @Nullable AccountTable known) {
    return known != null && who instanceof AuthenticatedUser user
        ? user.rights(known, platform.clock())
        : null;
  }

  private void refuse(Arrival arrival, KvException reason) {
    listener.refused(RequestKind.of(arrival.request()), reason.code(), 0);
    audit.auditAlways(arrival.request(), arrival.responder()).fail(reason);
  }

  /** Returns the error to reject a request with, or null if the user may currently make it. */
  private @Nullable KvException denial(Identity who, Request request) {
    Rights rights = rights(who, table);
    String missing = rights == null ? null : rights.missing(request);
    return rights == null
        ? invalidIdentity(who)
        : missing == null ? null : forbidden(who.name(), missing);
  }

  static KvException forbidden(String name, String missing) {
    return KvException.notApplied(
        ErrorCode.FORBIDDEN,
        "permission denied: user %s needs a role that grants %s".formatted(name, missing));
  }

  /** Returns whether the token keys come from a URL and no fetch has succeeded yet. */
  public boolean lacksTokenKeys() {
    return tokens != null && !tokens.isLoaded();
  }

  /** Returns the CAs that verify the server of the token keys, or null if none are configured. */
  public @Nullable Tls tokenKeysTls() {
    return tokens == null ? null : tokens.tls();
  }

  /** Returns how many lines of the audit log could not be written since the start. */
  public long lostAuditLines() {
    return audit.lost();
  }

  // ---- Accounts

  private void refresh() {
    if (closed) {
      return;
    }
    var unused =
        AccountReader.read(node, platform.clock())
            .whenComplete(
                (entries, failure) -> {
                  if (entries != null) {
                    updateAccounts(entries);
                  } else {
                    LOG.log(
                        System.Logger.Level.DEBUG,
                        "failed to load the accounts; will retry",
                        failure);
                  }
                  next = platform.scheduler().schedule(this::refresh, PERIOD);
                });
  }

  /** Reloads the token keys, so that revocation works even while the store is unavailable. */
  private void refreshKeys(Tokens known) {
    if (closed) {
      return;
    }
    if (known.refresh()) {
      synchronized (this) {
        AccountTable before = table;
        // A new table instance invalidates the rights that each user has cached.
        table = before == null ? null : before.copy();
      }
    }
    nextKeyRefresh = platform.scheduler().schedule(() -> refreshKeys(known), PERIOD);
  }

  private synchronized void updateAccounts(List<Entry> entries) {
    AccountTable before = table;
    AccountTable now =
        before != null && before.isBuiltFrom(entries) && before.hasAdministrator()
            ? before
            : new AccountTable(entries);
    verified.values().removeIf(user -> user.rights(now, platform.clock()) == null);
    if (now == before) {
      return;
    }
    if (!now.hasAdministrator()) {
      createAdministrator(entries);
    }
    table = now;
  }

  /** Creates the configured first administrator, who can then create other users. */
  private void createAdministrator(List<Entry> entries) {
    if (config.password().isEmpty()) {
      if (!hasWarned) {
        hasWarned = true;
        LOG.log(
            System.Logger.Level.WARNING,
            "there is no administrator, so users cannot be managed; set"
                + " quoin.security.administrator.password, or see docs/guides/security.md");
      }
      return;
    }
    AccountCodec.User first =
        new AccountCodec.User(PasswordHash.of(config.password()), List.of(Accounts.ADMIN));
    Bytes key = Accounts.key(AccountCodec.USER, config.administrator());
    // Other nodes may do this concurrently; the condition lets only one of them succeed.
    PutOptions options =
        entries.stream()
            .filter(entry -> entry.key().equals(key))
            .findFirst()
            .map(entry -> PutOptions.ifVersion(entry.version()))
            .orElse(PutOptions.ifAbsent());
    Request.Put put = new Request.Put(Accounts.KEYSPACE, key, AccountCodec.encode(first), options);
    var unused = AccountReader.send(node, platform.clock(), put);
  }

  /** Stops reloading accounts and closes the audit log. Idempotent. */
  @Override
  public void close() {
    closed = true;
    Cancellable due = next;
    if (due != null) {
      due.cancel();
    }
    Cancellable dueKeys = nextKeyRefresh;
    if (dueKeys != null) {
      dueKeys.cancel();
    }
    audit.close();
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
