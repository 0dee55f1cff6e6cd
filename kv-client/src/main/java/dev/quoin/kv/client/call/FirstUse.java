package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates registered keyspaces on all shards before their first call, which might create them in
 * one. The creation is part of that call and shares its deadline. Concurrent calls each try it, so
 * none depends on the deadline or the cancellation of another. Thread-safe.
 */
public final class FirstUse implements Interceptor {
  private final Interceptor next;
  private final Set<String> pending = ConcurrentHashMap.newKeySet();

  public FirstUse(Interceptor next) {
    this.next = next;
  }

  /**
   * Returns whether the keyspace exists, the store is no cluster, or the user may not create one.
   */
  public static boolean isRefusal(KvException failure) {
    return failure.code() == ErrorCode.CONDITION_FAILED
        || failure.code() == ErrorCode.FORBIDDEN
        || failure.isUnsupportedOperation();
  }

  /** Registers a keyspace. */
  public void spread(String keyspace) {
    pending.add(keyspace);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    String keyspace = pending.isEmpty() ? null : pendingKeyspace(request);
    return keyspace == null
        ? next.call(context, request, reply)
        : new Creation(keyspace, context, request, reply).start();
  }

  private @Nullable String pendingKeyspace(Request request) {
    if (request instanceof Request.Transact transaction) {
      return Stream.concat(
              transaction.checks().stream().map(check -> check.keyspace()),
              transaction.parts().stream().map(part -> String.valueOf(part.keyspace())))
          .filter(pending::contains)
          .findFirst()
          .orElse(null);
    }
    String name =
        request instanceof Request.AboutKeyspace about && createsKeyspace(about)
            ? about.name()
            : request.keyspace();
    return name != null && pending.contains(name) ? name : null;
  }

  /** Returns whether a request would create its keyspace with the default route. */
  private static boolean createsKeyspace(Request.AboutKeyspace request) {
    return switch (request) {
      case Request.SetCapacity _, Request.RaiseLimits _ -> true;
      case Request.CreateKeyspace _,
          Request.DropKeyspace _,
          Request.GetKeyspace _,
          Request.GetCapacity _,
          Request.Revalidate _ ->
          false;
    };
  }

  /** Looks for a keyspace, creates it if it is missing, and then sends the caller's request. */
  private final class Creation extends StagedCall {
    private final String keyspace;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    Creation(String keyspace, RequestContext context, Request request, Reply reply) {
      this.keyspace = keyspace;
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    Creation start() {
      step(new Request.GetShardMap(0), this::createIfMissing);
      return this;
    }

    private void createIfMissing(Response response) {
      if (response instanceof Response.Mapped mapped
          && mapped.map().keyspaces().containsKey(keyspace)) {
        proceed();
      } else {
        step(new Request.CreateKeyspace(keyspace, "", RouteRule.whole()), done -> proceed());
      }
    }

    private void proceed() {
      pending.remove(keyspace);
      int stage = nextStage();
      attach(stage, call(context, request, reply));
    }

    private void step(Request own, Consumer<Response> then) {
      int stage = nextStage();
      attach(
          stage,
          next.call(
              context,
              own,
              new Reply() {
                @Override
                public void answered(Response response) {
                  then.accept(response);
                }

                @Override
                public void failed(KvException failure) {
                  stepFailed(failure);
                }
              }));
    }

    /** Even if the keyspace was created, the caller's request has not been sent. */
    private void stepFailed(KvException failure) {
      if (isRefusal(failure)) {
        proceed();
      } else {
        reply.failed(
            KvException.notApplied(
                failure.code(),
                "cannot prepare keyspace %s: %s".formatted(keyspace, failure.getMessage()),
                failure));
      }
    }
  }
}
