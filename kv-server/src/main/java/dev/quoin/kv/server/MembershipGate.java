package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Rejects client requests until an administrator has admitted this node to its cluster. Each node
 * enforces its own security settings, so an unadmitted node would be a way around those of the
 * others. Requests that only describe this node pass. So does its own admission, in a cluster that
 * has neither users nor peer TLS. A node that may have the directory of another cluster is treated
 * as not admitted.
 */
final class MembershipGate implements RequestHandler {
  private final RequestHandler next;
  private final Cluster cluster;
  private final ClusterConfig config;

  MembershipGate(RequestHandler next, Cluster cluster, ClusterConfig config) {
    this.next = next;
    this.cluster = cluster;
    this.config = config;
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (isAdmitted()
        || request.type().scope() == RequestType.Scope.NODE
        || (isUnprotected() && isNeededToAdmit(request))) {
      next.handle(context, request, responder);
    } else if (cluster.isDirectoryInDoubt()) {
      responder.fail(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "node %s may have the directory of another cluster than the nodes in its list; use another node, and see its log"
                  .formatted(cluster.node())));
    } else {
      responder.fail(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "node %1$s has not been admitted to its cluster; use another node, or run 'kv node add %1$s' against one"
                  .formatted(cluster.node())));
    }
  }

  @Override
  public void handleAll(List<Arrival> arrivals) {
    if (isAdmitted()) {
      next.handleAll(arrivals);
    } else {
      RequestHandler.super.handleAll(arrivals);
    }
  }

  private boolean isUnprotected() {
    CatalogState catalog = cluster.catalog();
    return catalog.isBootstrapped()
        && !cluster.isDirectoryInDoubt()
        && config.tls() == null
        && !catalog.keyspaces().containsKey(Identity.ACCOUNTS);
  }

  private static boolean isNeededToAdmit(Request request) {
    return switch (request) {
      case Request.GetShardMap _ -> true;
      case Request.ChangeNode node -> node.change() == Request.NodeChange.ADD;
      default -> false;
    };
  }

  private boolean isAdmitted() {
    if (cluster.isDirectoryInDoubt()) {
      return false;
    }
    CatalogState catalog = cluster.catalog();
    CatalogState.Node self = catalog.nodes().get(cluster.node());
    return self == null
        ? config.founders().containsKey(cluster.node()) && !catalog.isBootstrapped()
        : self.isMember();
  }

  @Override
  public boolean isValid(Identity who) {
    return next.isValid(who);
  }

  @Override
  public boolean asksForIdentity() {
    return next.asksForIdentity();
  }

  @Override
  public CompletableFuture<Identity> identify(Credentials credentials, String client) {
    return next.identify(credentials, client);
  }

  @Override
  public Identity identifyCertificate(X509Certificate certificate, String client) {
    return next.identifyCertificate(certificate, client);
  }

  @Override
  public @Nullable KvException authorize(Identity who, String client, Request request) {
    return next.authorize(who, client, request);
  }

  @Override
  public void rejected(String command, String keyspace, String client) {
    next.rejected(command, keyspace, client);
  }
}
