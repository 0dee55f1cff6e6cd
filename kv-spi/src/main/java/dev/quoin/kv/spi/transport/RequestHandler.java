package dev.quoin.kv.spi.transport;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the requests that a server transport receives. Implementations must be thread-safe. */
@FunctionalInterface
public interface RequestHandler {
  /**
   * Handles a request. The handler must give the responder exactly one final response or failure,
   * which it may do later and from any thread.
   *
   * <p>This method is called on a transport thread, in arrival order for each connection. Blocking
   * is allowed, but it stalls every connection of that thread.
   *
   * @param context the request's context, whose deadline uses the transport's clock
   * @param request the request, which the handler owns, including its bytes
   */
  void handle(RequestContext context, Request request, Responder responder);

  /**
   * Handles requests that arrived together on one connection, in order. This is equivalent to
   * calling {@link #handle} for each, but lets a handler pass them all to another thread at once.
   * It must not throw; a failure goes to the responder of the affected request.
   *
   * @param arrivals the requests. The list is valid only during this call, but the handler owns its
   *     elements.
   */
  default void handleAll(List<Arrival> arrivals) {
    for (Arrival arrival : arrivals) {
      try {
        handle(arrival.context(), arrival.request(), arrival.responder());
      } catch (RuntimeException | Error e) {
        arrival.fail(e);
      }
    }
  }

  /** Returns whether clients must authenticate through {@link #identify}. */
  default boolean asksForIdentity() {
    return false;
  }

  /**
   * Authenticates a client without blocking. The transport then reports the result for each of the
   * client's requests through {@link Responder#identity}.
   *
   * @param client the client's address, as in {@link Responder#client}
   * @return a future for the identity. It fails with a {@link dev.quoin.kv.KvException} whose
   *     outcome is {@code NOT_APPLIED}: {@code UNAUTHENTICATED} for invalid credentials, or {@code
   *     UNAVAILABLE} or {@code OVERLOADED} if they cannot be checked now.
   */
  default CompletableFuture<Identity> identify(Credentials credentials, String client) {
    return CompletableFuture.completedFuture(Identity.NOBODY);
  }

  /**
   * Returns the identity for a client certificate that the listener has verified against its CA. It
   * applies until the client authenticates through {@link #identify}.
   *
   * @param client the client's address, as in {@link Responder#client}
   */
  default Identity identifyCertificate(X509Certificate certificate, String client) {
    return Identity.NOBODY;
  }

  /** Returns false if an identity's credentials have expired or been revoked. Does not block. */
  default boolean isValid(Identity who) {
    return true;
  }

  /**
   * Checks whether a client may make a request, without executing it. A command that needs several
   * requests checks them all first, so that it is never rejected halfway. Rejections are audited.
   *
   * @param client the client's address, as in {@link Responder#client}
   * @return the rejection, or null if the request is allowed
   */
  default @Nullable KvException authorize(Identity who, String client, Request request) {
    return null;
  }

  /**
   * Called when a transport has itself rejected a command from an unauthenticated client.
   *
   * @param command the command's name in the transport's protocol
   */
  default void rejected(String command, String keyspace, String client) {}
}
