package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.server.access.ForwardingResponder;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Takes the place of access control on a node without authentication. If the store has users, the
 * node has probably lost its security settings, so it serves clients only if {@value #SETTING} is
 * explicitly false. A node that was serving before the first user was created continues until it
 * restarts, so that security can be enabled node by node. Both warn. Thread-safe.
 */
final class AnonymousAccess implements RequestHandler, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(SecurityWarnings.class.getName());
  private static final String SETTING = "quoin.security.enabled";
  private static final Duration POLL = Duration.ofMillis(100);

  private final RequestHandler next;
  private final String node;
  private final NodeBackend backend;
  private final Scheduler scheduler;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile boolean isAllowed;
  private volatile boolean closed;

  private AnonymousAccess(
      RequestHandler next, NodeConfig config, NodeBackend backend, Scheduler scheduler) {
    this.next = next;
    this.node = config.name();
    this.backend = backend;
    this.scheduler = scheduler;
    this.isAllowed = config.isSet(SETTING);
  }

  /** Throws INVALID_ARGUMENT if the node's own directory already shows that it must refuse. */
  static AnonymousAccess start(
      RequestHandler next, NodeConfig config, NodeBackend backend, Scheduler scheduler) {
    AnonymousAccess access = new AnonymousAccess(next, config, backend, scheduler);
    if (access.isRefusing()) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, access.problem());
    }
    access.poll();
    return access;
  }

  /** Waits until the node's catalog is recent enough to show whether the cluster has users. */
  private void poll() {
    if (!closed && !warnIfUsersExist() && !tryAllow()) {
      var _ = scheduler.schedule(this::poll, POLL);
    }
  }

  private boolean tryAllow() {
    Cluster cluster = backend.cluster();
    if (!isAllowed
        && (cluster == null || (cluster.catalog().isBootstrapped() && backend.isReady()))
        && !hasUsers()) {
      isAllowed = true;
    }
    return isAllowed;
  }

  private boolean hasUsers() {
    return backend.exists(Identity.ACCOUNTS);
  }

  boolean isRefusing() {
    return !isAllowed && hasUsers();
  }

  private boolean warnIfUsersExist() {
    boolean hasUsers = hasUsers();
    if (hasUsers && !hasWarned.getAndSet(true)) {
      LOG.log(System.Logger.Level.WARNING, problem());
    }
    return hasUsers;
  }

  private String problem() {
    return isAllowed
        ? "node %s does not authenticate clients although the store has users, so any client can read and change all data and accounts; set %s to true"
            .formatted(node, SETTING)
        : refusal(node);
  }

  private static String refusal(String node) {
    return "node %s refuses to serve, because the store has users but %s is not set; set it to true, or to false to give every client all permissions"
        .formatted(node, SETTING);
  }

  /** Throws as {@link #start} would. */
  static void check(Components parts) {
    NodeConfig config = parts.config();
    if (!config.isSet(SETTING) && StoredUsers.exist(parts)) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, refusal(config.name()));
    }
  }

  Map<String, String> facts() {
    return warnIfUsersExist() ? Map.of(Facts.WARNING + "security", problem()) : Map.of();
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (isAllowed || request.type().scope() == RequestType.Scope.NODE) {
      next.handle(context, request, responder);
    } else if (isRefusing()) {
      responder.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, problem()));
    } else if (needsLookup(request) && !tryAllow()) {
      lookUpUsers(new Arrival(context, request, responder));
    } else {
      next.handle(context, request, responder);
    }
  }

  /** Returns whether a request may reach a keyspace that this node's catalog does not have yet. */
  private boolean needsLookup(Request request) {
    RequestType type = request.type();
    if (type.scope() == RequestType.Scope.PARTS) {
      return request.subrequests().stream().anyMatch(this::needsLookup);
    }
    String keyspace = request.namedKeyspace();
    return keyspace == null ? type == RequestType.EXPORT : !backend.exists(keyspace);
  }

  /** Handles a request once the node's catalog is current, which reading a capacity makes it. */
  private void lookUpUsers(Arrival arrival) {
    next.handle(
        RequestContext.until(arrival.context().deadlineNanos()),
        new Request.GetCapacity(Identity.ACCOUNTS),
        new ForwardingResponder(arrival.responder()) {
          @Override
          public void answer(Response response, boolean last) {
            if (!hasUsers()) {
              isAllowed = true;
            }
            handleAll(List.of(arrival));
          }

          @Override
          public void fail(KvException failure) {
            super.fail(
                KvException.notApplied(
                    failure.code(), String.valueOf(failure.getMessage()), failure));
          }
        });
  }

  @Override
  public void handleAll(List<Arrival> arrivals) {
    if (isAllowed) {
      next.handleAll(arrivals);
    } else {
      RequestHandler.super.handleAll(arrivals);
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
