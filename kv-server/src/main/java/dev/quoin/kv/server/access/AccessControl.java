package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stands before whoever answers requests, and lets through what the caller may do: once, for all
 * wires. Accounts are read from the store, or the cluster, twice a second. Thread-safe.
 */
public final class AccessControl implements RequestHandler, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AccessControl.class.getName());
  private static final Duration PERIOD = Duration.ofMillis(500);

  /** As long as a check of a real one takes, so that nobody learns who is a user. */
  private static final String NOBODYS = PasswordHash.of("nobody's");

  /** What is said beside a token where a name must be: "default" is that of Redis clients. */
  private static final Set<String> ANY_NAME = Set.of("", "default");

  private static final int MAX_PROVEN = 10_000;

  private final RequestHandler node;
  private final SecurityConfig config;
  private final Platform platform;
  private final AuditLog audit;
  private final DispatchListener listener;
  private final PasswordChecks checks;
  private final CredentialHasher proofs = new CredentialHasher();

  /**
   * Who has said his password or token by what, so that it is not looked at for each connection.
   */
  private final ConcurrentHashMap<Bytes, KnownUser> proven = new ConcurrentHashMap<>();

  private final @Nullable Tokens tokens;

  private volatile @Nullable AccountTable table;
  private volatile @Nullable Cancellable next;
  private volatile @Nullable Cancellable nextKeys;
  private volatile boolean closed;
  private volatile boolean isWarned;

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
   * Begins to read the accounts; until they are known everybody is told UNAVAILABLE.
   *
   * @param node answers what is let through
   * @throws KvException IO_ERROR if the audit log cannot be written; INVALID_ARGUMENT if the keys
   *     of tokens cannot be read
   */
  public static AccessControl start(RequestHandler node, SecurityConfig config, Platform platform) {
    return start(node, config, platform, new DispatchListener() {});
  }

  /** As {@link #start(RequestHandler, SecurityConfig, Platform)}; tells what is refused. */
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

  /** Reads the keys of tokens as a start would; throws INVALID_ARGUMENT if they are unusable. */
  public static void checkKeys(SecurityConfig config, Platform platform) {
    Tokens.open(config.tokens(), platform);
  }

  // ---- who somebody is

  @Override
  public boolean asksForIdentity() {
    return true;
  }

  @Override
  public CompletableFuture<Identity> identify(Credentials credentials, String client) {
    if (credentials.isNone()) {
      audit.login("", client, false);
      return CompletableFuture.failedFuture(unknown("nobody has said who calls"));
    }
    AccountTable known = table;
    if (known == null) {
      return CompletableFuture.failedFuture(notReadYet());
    }
    Bytes proof = proofs.of(credentials);
    KnownUser before = proven.get(proof);
    if (before != null && before.rights(known, platform.clock()) != null) {
      audit.loginAgain(before.name(), client);
      return CompletableFuture.completedFuture(before);
    }
    if (credentials.isToken() || (tokens != null && Tokens.isToken(credentials.password()))) {
      return byToken(credentials, proof, client);
    }
    AccountTable.User user = known.user(credentials.name());
    CompletableFuture<Identity> identified = new CompletableFuture<>();
    boolean hasRoom =
        checks.add(
            client,
            () -> {
              KnownUser meanwhile = proven.get(proof);
              if (meanwhile != null && meanwhile.rights(known, platform.clock()) != null) {
                identified.complete(meanwhile);
                return;
              }
              String hash = user == null ? NOBODYS : user.password();
              boolean isHe = PasswordHash.matches(hash, credentials.password()) && user != null;
              audit.login(credentials.name(), client, isHe);
              if (isHe) {
                KnownUser found = KnownUser.byPassword(credentials.name(), hash);
                proven.put(proof, found);
                identified.complete(found);
              } else {
                identified.completeExceptionally(
                    wrong("name or password of '" + credentials.name() + "' is wrong"));
              }
            });
    return hasRoom
        ? identified
        : CompletableFuture.failedFuture(
            KvException.notApplied(ErrorCode.OVERLOADED, "too many passwords wait to be checked"));
  }

  /** A token is looked at here and now, as that takes a ten-thousandth of a second. */
  private CompletableFuture<Identity> byToken(Credentials said, Bytes proof, String client) {
    try {
      if (tokens == null) {
        throw KvException.notApplied(
            ErrorCode.UNAUTHENTICATED,
            "this node takes no tokens (expected: the name and password of a user, or"
                + " quoin.security.tokens in its configuration)");
      }
      KnownUser found = tokens.check(said.password());
      if (!ANY_NAME.contains(said.name()) && !said.name().equals(found.name())) {
        throw unknown("the token of '%s' is not one of '%s'".formatted(found.name(), said.name()));
      }
      audit.login(found.name(), client, true);
      if (proven.size() < MAX_PROVEN) {
        proven.put(proof, found);
      }
      return CompletableFuture.completedFuture(found);
    } catch (KvException e) {
      audit.login(said.name(), client, false);
      listener.refused(RequestKind.PING, ErrorCode.UNAUTHENTICATED, 0);
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public Identity identifyCertificate(X509Certificate certificate, String client) {
    String name = Certified.name(certificate.getSubjectX500Principal().getName());
    AccountTable known = table;
    audit.login(name, client, known != null && known.user(name) != null);
    return KnownUser.byCertificate(name, certificate.getNotAfter().toInstant().toEpochMilli());
  }

  private KvException wrong(String why) {
    listener.refused(RequestKind.PING, ErrorCode.UNAUTHENTICATED, 0);
    return unknown(why);
  }

  private static KvException unknown(String why) {
    return KvException.notApplied(
        ErrorCode.UNAUTHENTICATED,
        why + " (expected: the name and password of a user, or a token)");
  }

  private static KvException nobody(Identity who) {
    return who == Identity.NOBODY
        ? unknown("nobody has said who calls")
        : KvException.notApplied(
            ErrorCode.UNAUTHENTICATED,
            ("there is no user '%s', or his password or token is not valid any more (expected: a"
                    + " user, and what proves who he is now)")
                .formatted(who.name()));
  }

  private static KvException notReadYet() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "the node does not know its users yet; try again");
  }

  // ---- what he may do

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
    KvException why = table == null ? notReadYet() : missing(who, request);
    if (why != null) {
      listener.refused(RequestKind.of(request), why.code(), 0);
      audit.note(request, Response.Failed.of(why), who, client);
    }
    return why;
  }

  @Override
  public void rejected(String command, String keyspace, String client) {
    listener.refused(RequestKind.PING, ErrorCode.UNAUTHENTICATED, 0);
    audit.unauthenticated(command, keyspace, client);
  }

  /** Returns what is to be handed on; null if it was refused. */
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
      refuse(arrival, known == null ? notReadYet() : nobody(who));
      return null;
    }
    Responder told = ReadableKeys.of(request, rights, responder);
    if (type == RequestType.MANY) {
      Selection selection = Selection.of((Request.Many) request, rights, who.name());
      if (selection != null) {
        return selection.admitted(arrival.context(), audit.watchAll(request, told));
      }
    } else {
      String missing = rights.missing(request);
      if (missing != null) {
        refuse(arrival, forbidden(who.name(), missing));
        return null;
      }
    }
    Responder audited = audit.watch(request, told);
    if (type == RequestType.SCAN || type == RequestType.WATCH) {
      audited =
          new StreamAuthorizer(
              () -> missing(responder.identity(), request), why -> refuse(arrival, why), audited);
    }
    return audited == responder ? arrival : new Arrival(arrival.context(), request, audited);
  }

  /** Returns what somebody may do now; null if nobody knows him, or the accounts. */
  private @Nullable Rights rights(Identity who, @Nullable AccountTable known) {
    return known != null && who instanceof KnownUser user
        ? user.rights(known, platform.clock())
        : null;
  }

  private void refuse(Arrival arrival, KvException why) {
    listener.refused(RequestKind.of(arrival.request()), why.code(), 0);
    audit.watchAll(arrival.request(), arrival.responder()).fail(why);
  }

  /** Returns why somebody may not go on with a request that he has begun; null if he may. */
  private @Nullable KvException missing(Identity who, Request request) {
    Rights rights = rights(who, table);
    String missing = rights == null ? null : rights.missing(request);
    return rights == null ? nobody(who) : missing == null ? null : forbidden(who.name(), missing);
  }

  static KvException forbidden(String name, String missing) {
    return KvException.notApplied(
        ErrorCode.FORBIDDEN,
        "user %s may not do this (expected: a role that grants %s)".formatted(name, missing));
  }

  /** Returns how many lines of the audit log could not be written since the start. */
  public long lostAuditLines() {
    return audit.lost();
  }

  // ---- accounts

  private void refresh() {
    if (closed) {
      return;
    }
    var unused =
        AccountReader.read(node, platform.clock())
            .whenComplete(
                (entries, failure) -> {
                  if (entries != null) {
                    learn(entries);
                  } else {
                    LOG.log(System.Logger.Level.DEBUG, "accounts are read later", failure);
                  }
                  next = platform.scheduler().schedule(this::refresh, PERIOD);
                });
  }

  /** Whether or not accounts can be read, a key that is gone ends its tokens. */
  private void refreshKeys(Tokens known) {
    if (closed) {
      return;
    }
    if (known.refresh()) {
      synchronized (this) {
        AccountTable before = table;
        // Whoever is known is judged anew by another table.
        table = before == null ? null : before.copy();
      }
    }
    nextKeys = platform.scheduler().schedule(() -> refreshKeys(known), PERIOD);
  }

  private synchronized void learn(List<Entry> entries) {
    AccountTable before = table;
    AccountTable now =
        before != null && before.isOf(entries) && before.hasAdministrator()
            ? before
            : new AccountTable(entries);
    proven.values().removeIf(user -> user.rights(now, platform.clock()) == null);
    if (now == before) {
      return;
    }
    if (!now.hasAdministrator()) {
      makeAdministrator(entries);
    }
    table = now;
  }

  /** There must be somebody who can make the others. */
  private void makeAdministrator(List<Entry> entries) {
    if (config.password().isEmpty()) {
      if (!isWarned) {
        isWarned = true;
        LOG.log(
            System.Logger.Level.WARNING,
            "there is no user who may do everything, so that nobody can make others; set"
                + " quoin.security.administrator.password, or see docs/security.md");
      }
      return;
    }
    AccountCodec.User first =
        new AccountCodec.User(PasswordHash.of(config.password()), List.of(Accounts.ADMIN));
    Bytes key = Accounts.key(AccountCodec.USER, config.administrator());
    // Other nodes do the same at the same time, and one of them is enough.
    PutOptions options =
        entries.stream()
            .filter(entry -> entry.key().equals(key))
            .findFirst()
            .map(entry -> PutOptions.ifVersion(entry.version()))
            .orElse(PutOptions.ifAbsent());
    Request.Put put = new Request.Put(Accounts.KEYSPACE, key, AccountCodec.encode(first), options);
    var unused = AccountReader.ask(node, platform.clock(), put);
  }

  /** Reads accounts no more, and lets go of the audit log. May be called twice. */
  @Override
  public void close() {
    closed = true;
    Cancellable due = next;
    if (due != null) {
      due.cancel();
    }
    Cancellable dueKeys = nextKeys;
    if (dueKeys != null) {
      dueKeys.cancel();
    }
    audit.close();
  }
}
