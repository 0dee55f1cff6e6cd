package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Identity;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Creates the configured administrator whenever the store has none. Thread-safe. */
final class FirstAdministrator {
  private static final System.Logger LOG = System.getLogger(AccessControl.class.getName());

  private final SecurityConfig config;
  private final RequestService store;
  private final AuditLog audit;
  private final Platform platform;
  private final Once<String> hash;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  FirstAdministrator(
      SecurityConfig config, AccessControl.Storage storage, AuditLog audit, Platform platform) {
    this.config = config;
    this.store = storage.requests();
    this.audit = audit;
    this.platform = platform;
    this.hash = new Once<>(() -> storage.passwordHash().apply(config.password()));
  }

  /** The first administrator may log in before its account is stored, and should then retry. */
  boolean isBeingCreated(String name, AccountTable known) {
    return name.equals(config.administrator())
        && !config.password().isEmpty()
        && known.user(name) == null
        && !known.hasAdministrator();
  }

  void createIfMissing(AccountTable known) {
    if (known.hasAdministrator()) {
      return;
    }
    if (config.password().isEmpty()) {
      if (!hasWarned.getAndSet(true)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "there is no administrator, so users cannot be managed; set"
                + " quoin.security.administrator.password, or see docs/guides/security.md");
      }
      return;
    }
    Bytes key = Accounts.key(AccountCodec.USER, config.administrator());
    Bytes value = AccountCodec.encode(new AccountCodec.User(hash.get(), List.of(Accounts.ADMIN)));
    // Other nodes may do this concurrently; the condition lets only one of them succeed.
    PutOptions options =
        known
            .entry(key)
            .map(entry -> PutOptions.ifVersion(entry.version()))
            .orElse(PutOptions.ifAbsent());
    Request put = new Request.Put(Accounts.KEYSPACE, key, value, options);
    RequestContext context =
        RequestContext.until(platform.clock().nanos() + KnownAccounts.TIMEOUT.toNanos());
    var _ =
        DirectCall.execute(store, context, put)
            .whenComplete((response, failure) -> {
              if (response instanceof Response.Written) {
                LOG.log(
                    System.Logger.Level.INFO,
                    "created the administrator {0} with the configured password",
                    config.administrator());
                audit.record(put, response, Identity.NOBODY, "");
              } else if (failure instanceof KvException e && e.outcome() != Outcome.NOT_APPLIED) {
                audit.record(put, Response.Failed.of(e), Identity.NOBODY, "");
              } else if (failure != null) {
                LOG.log(
                    System.Logger.Level.DEBUG,
                    "failed to create the administrator; will retry",
                    failure);
              }
            });
  }
}
