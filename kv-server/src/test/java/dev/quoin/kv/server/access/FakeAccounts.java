package dev.quoin.kv.server.access;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.RequestService.Caller;
import dev.quoin.kv.core.RequestService.Pages;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A store that holds only accounts. A test may answer its reads late, and in any order. */
class FakeAccounts implements RequestService {
  final List<Entry> entries = new CopyOnWriteArrayList<>();
  final List<Caller> deferredReads = new CopyOnWriteArrayList<>();
  volatile boolean defersReads;

  static Entry administrator(String name) {
    return new Entry(
        Accounts.key(AccountCodec.USER, name),
        AccountCodec.encode(new AccountCodec.User("", List.of(Accounts.ADMIN))),
        new Version(1, 0));
  }

  /** Starts access control in front of a node that is too busy to admit any request. */
  AccessControl start(SecurityConfig config, @Nullable Path directory, Platform platform) {
    return AccessControl.start(
        (context, request, responder) ->
            responder.fail(KvException.notApplied(ErrorCode.OVERLOADED, "busy")),
        new AccessControl.Storage(
            this,
            directory == null ? null : directory.resolve("accounts"),
            directory == null ? null : directory.resolve("token-keys"),
            AccessControl.PASSWORD_HASH),
        config,
        platform,
        DispatchListener.NONE);
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {}

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    return new Pages() {
      @Override
      public boolean hasNext() {
        return false;
      }

      @Override
      public void next(Caller caller) {
        if (defersReads) {
          deferredReads.add(caller);
        } else {
          caller.answer(new Response.Page(entries, false));
        }
      }
    };
  }
}
