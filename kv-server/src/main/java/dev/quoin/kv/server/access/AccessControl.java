package dev.quoin.kv.server.access;

import static dev.quoin.kv.server.access.Logins.unauthenticated;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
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
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients and authorizes their requests, for all transports, before passing the
 * requests to the next handler. Thread-safe.
 */
public final class AccessControl implements RequestHandler, AutoCloseable {
  /** Hashes a password at the cost that nodes use. */
  public static final UnaryOperator<String> PASSWORD_HASH = PasswordHash::of;

  private static final Duration KEY_PERIOD = Duration.ofMillis(500);
  private static final String NO_CREDENTIALS =
      "authentication required; provide a user name and password, or a token";

  /**
   * Where and how a node stores accounts and token keys.
   *
   * @param requests the store or cluster, without admission control
   * @param accounts the file for the node's copy, or null if its own store has them
   * @param tokenKeys the file for the keys from a JWKS URL, or null to keep no copy
   */
  public record Storage(
      RequestService requests,
      @Nullable Path accounts,
      @Nullable Path tokenKeys,
      UnaryOperator<String> passwordHash) {}

  private final RequestHandler node;
  private final Platform platform;
  private final AuditLog audit;
  private final DispatchListener listener;
  private final @Nullable Tokens tokens;
  private final SavedCopy savedKeys;
  private final FirstAdministrator administrator;
  private final KnownAccounts accounts;
  private final Logins logins;
  private final List<AtomicReference<Cancellable>> timers = new ArrayList<>();
  private volatile boolean closed;

  private AccessControl(
      RequestHandler node,
      Storage storage,
      SecurityConfig config,
      Platform platform,
      DispatchListener listener) {
    this.listener = listener;
    this.node = node;
    this.platform = platform;
    this.savedKeys = new SavedCopy(storage.tokenKeys(), platform);
    this.tokens = Tokens.open(config.tokens(), savedKeys, platform);
    this.audit = AuditLog.open(config.audit(), platform);
    this.administrator = new FirstAdministrator(config, storage, audit, platform);
    this.accounts =
        new KnownAccounts(
            storage.requests(),
            new SavedCopy(storage.accounts(), platform),
            platform,
            this::confirmed);
    this.logins = new Logins(tokens, accounts, storage.passwordHash(), audit, listener, platform);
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
      RequestHandler node,
      Storage storage,
      SecurityConfig config,
      Platform platform,
      DispatchListener listener) {
    AccessControl control = new AccessControl(node, storage, config, platform, listener);
    control.repeat(control.accounts::refresh, KnownAccounts.PERIOD);
    if (control.tokens != null) {
      control.repeat(control::refreshKeys, KEY_PERIOD);
    }
    return control;
  }

  /**
   * Checks the files that tokens need, without contacting a JWKS URL. Throws INVALID_ARGUMENT if
   * they are unusable.
   */
  public static void checkKeys(SecurityConfig config, Platform platform) {
    Tokens.open(config.tokens(), new SavedCopy(null, platform), platform);
  }

  // ---- Authentication

  @Override
  public boolean asksForIdentity() {
    return true;
  }

  @Override
  public CompletableFuture<Identity> identify(Credentials credentials, String client) {
    if (credentials.isNone()) {
      audit.failedLogin("", client, ErrorCode.UNAUTHENTICATED);
      return CompletableFuture.failedFuture(unauthenticated(NO_CREDENTIALS));
    }
    AccountTable known = accounts.table();
    return known == null || administrator.isBeingCreated(credentials.name(), known)
        ? CompletableFuture.failedFuture(KnownAccounts.notLoadedYet())
        : logins.identify(credentials, client, known);
  }

  @Override
  public Identity identifyCertificate(X509Certificate certificate, String client) {
    return logins.identify(certificate, client);
  }

  @Override
  public boolean isValid(Identity who) {
    return rights(who) != null;
  }

  @SuppressWarnings("ReferenceEquality") // NOBODY is a single instance.
  static KvException invalidIdentity(Identity who) {
    return who == Identity.NOBODY
        ? unauthenticated(NO_CREDENTIALS)
        : unauthenticated(
            "user '%s' does not exist, or the credentials are no longer valid"
                .formatted(who.name()));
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
    KvException reason = denial(who, request);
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
  @SuppressWarnings("ReferenceEquality") // Only an audited call has another responder.
  private @Nullable Arrival admitted(Arrival arrival) {
    Request request = arrival.request();
    RequestType type = request.type();
    Responder responder = arrival.responder();
    Identity who = responder.identity();
    Rights rights = rights(who);
    if (rights == null) {
      if (type == RequestType.PING) {
        return arrival;
      }
      deny(arrival, accounts.table() == null ? KnownAccounts.notLoadedYet() : invalidIdentity(who));
      return null;
    }
    if (rights.isAdministrator() && deletesLastAdministrator(request)) {
      refuse(arrival, Accounts.lastAdministrator());
      return null;
    }
    Responder filtered = ReadableKeys.of(request, rights, responder);
    if (type == RequestType.WRITE_ALL || (type == RequestType.MANY && accounts.isConfirmed())) {
      PartialAuthorization selection =
          PartialAuthorization.of(
              request, rights, missing -> accounts.rejection(forbidden(who.name(), missing)));
      if (selection != null) {
        return selection.admitted(
            arrival.context(), audit.auditAlways(arrival.context(), request, filtered));
      }
    } else {
      String missing = rights.missing(request);
      if (missing != null) {
        deny(arrival, forbidden(who.name(), missing));
        return null;
      }
    }
    Responder audited = audit.auditIfNeeded(arrival.context(), request, filtered);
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

  /** {@link Accounts} checks this exactly, but other clients send a delete. */
  private boolean deletesLastAdministrator(Request request) {
    if (request instanceof Request.WriteAll all) {
      return all.keyspace().equals(Accounts.KEYSPACE)
          && all.writes().stream().anyMatch(this::deletesLastAdministrator);
    }
    AccountTable known = accounts.table();
    return request instanceof Request.Delete delete
        && delete.keyspace().equals(Accounts.KEYSPACE)
        && known != null
        && known.losesLastAdministrator(delete.key(), null);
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
        context.hops(),
        RequestContext.NO_STAMP,
        false);
  }

  /** Returns a user's rights, or null if unauthenticated or the accounts are not loaded. */
  @Nullable Rights rights(Identity who) {
    AccountTable known = accounts.table();
    return known != null && who instanceof AuthenticatedUser user
        ? user.rights(known, platform.clock())
        : null;
  }

  /** Audits a denial as such, even if the client is told to try again. */
  private void deny(Arrival arrival, KvException reason) {
    KvException told = accounts.rejection(reason);
    refuse(
        new Arrival(
            arrival.context(),
            arrival.request(),
            new ForwardingResponder(arrival.responder()) {
              @Override
              public void fail(KvException failure) {
                super.fail(told);
              }
            }),
        reason);
  }

  private void refuse(Arrival arrival, KvException reason) {
    listener.refused(RequestKind.of(arrival.request()), reason.code(), 0);
    audit.auditAlways(arrival.context(), arrival.request(), arrival.responder()).fail(reason);
  }

  /** Returns the error to reject a request with, or null if the user may currently make it. */
  private @Nullable KvException denial(Identity who, Request request) {
    Rights rights = rights(who);
    String missing = rights == null ? null : rights.missing(request);
    return rights == null
        ? accounts.rejection(invalidIdentity(who))
        : missing == null ? null : accounts.rejection(forbidden(who.name(), missing));
  }

  static KvException forbidden(String name, String missing) {
    return KvException.notApplied(
        ErrorCode.FORBIDDEN,
        "permission denied: user %s needs a role that grants %s".formatted(name, missing));
  }

  // ---- Status

  /** Returns whether the token keys come from a URL, and the node has never fetched them. */
  public boolean lacksTokenKeys() {
    return tokens != null && !tokens.isLoaded();
  }

  /** Returns the CAs that verify the server of the token keys, or null if none are configured. */
  public @Nullable Tls tokenKeysTls() {
    return tokens == null ? null : tokens.tls();
  }

  /** Returns the time since the node last read the current accounts. */
  public Duration accountsAge() {
    return accounts.age();
  }

  /** Returns the time since the node last fetched the token keys, or zero without a JWKS URL. */
  public Duration tokenKeysAge() {
    return tokens == null ? Duration.ZERO : tokens.age();
  }

  /** Returns the ages and warnings for the {@code Describe} response of the node {@code name}. */
  public Map<String, String> facts(String name) {
    Map<String, String> facts = new LinkedHashMap<>();
    BiConsumer<String, String> warn =
        (topic, problem) -> facts.put(Facts.WARNING + topic, "node " + name + " " + problem);
    facts.put("accounts_age_seconds", Long.toString(accounts.age().toSeconds()));
    if (accounts.isStale()) {
      warn.accept(
          "accounts",
          "has not read the user accounts for %s s, so changes to users and roles do not apply there; restore its majority, or stop it"
              .formatted(accounts.age().toSeconds()));
    }
    if (accounts.failsToSave() || savedKeys.isFailing()) {
      warn.accept(
          "saved_accounts",
          "cannot save its accounts or token keys, and may restart with older ones; check the disk");
    }
    if (audit.lost() > 0) {
      warn.accept(
          "audit",
          "could not write %s lines of its audit log; check the disk".formatted(audit.lost()));
    }
    if (lacksTokenKeys()) {
      warn.accept(
          "token_keys",
          "is not ready, because it has not fetched any token keys; check quoin.security.tokens.jwks.url and the node's log");
    } else if (tokens != null && tokens.isStale()) {
      warn.accept(
          "token_keys",
          "has not fetched the token keys for %s s, and accepts keys that were revoked since; see its log"
              .formatted(tokens.age().toSeconds()));
    }
    return facts;
  }

  // ---- Background work

  private void repeat(Runnable task, Duration period) {
    AtomicReference<Cancellable> timer = new AtomicReference<>(() -> {});
    timers.add(timer);
    repeat(task, period, timer);
  }

  private void repeat(Runnable task, Duration period, AtomicReference<Cancellable> timer) {
    if (!closed) {
      try {
        task.run();
      } finally {
        timer.set(platform.scheduler().schedule(() -> repeat(task, period, timer), period));
      }
    }
  }

  private void confirmed(AccountTable current) {
    logins.retainValid(current);
    administrator.createIfMissing(current);
  }

  /** Has its own timer, so that keys are revoked even while a read of the accounts blocks. */
  private void refreshKeys() {
    if (tokens != null && tokens.refresh()) {
      accounts.invalidateRights();
    }
  }

  /** Stops reloading accounts and keys, and closes the audit log. Idempotent. */
  @Override
  public void close() {
    closed = true;
    timers.forEach(timer -> Objects.requireNonNull(timer.get()).cancel());
    accounts.close();
    savedKeys.close();
    audit.close();
  }
}
