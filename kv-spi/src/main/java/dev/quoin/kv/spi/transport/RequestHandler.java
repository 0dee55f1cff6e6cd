package dev.quoin.kv.spi.transport;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Who answers requests. Thread-safe. */
@FunctionalInterface
public interface RequestHandler {
  /**
   * Takes a request and sees to it that its responder is told exactly one end, now or later, here
   * or on another thread. Called on a thread of the transport, for the requests of one connection
   * in the order in which they came; whether it may block is between the handler and whoever made
   * it: while it does, the connections of that thread wait.
   *
   * @param context its deadline is on the clock that the transport was made with
   * @param request the request; it and its bytes belong to the handler
   */
  void handle(RequestContext context, Request request, Responder responder);

  /**
   * Takes requests that came together on one connection, in the order in which they came: as {@link
   * #handle} takes each of them, but a handler that hands them to another thread may do so once for
   * several. Throws nothing: what goes wrong with one is told to its responder.
   *
   * @param arrivals for the time of this call; what is in it belongs to the handler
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

  /** Returns whether those who make requests have to say who they are, by {@link #identify}. */
  default boolean asksForIdentity() {
    return false;
  }

  /**
   * Finds out who makes requests; the transport tells it of each by {@link Responder#identity}.
   * Does not block.
   *
   * @param client from where the caller comes, as {@link Responder#client}
   * @return who it is, or a {@link dev.quoin.kv.KvException}, NOT_APPLIED: UNAUTHENTICATED if the
   *     credentials are not right; UNAVAILABLE, OVERLOADED if that cannot be told now
   */
  default CompletableFuture<Identity> identify(Credentials credentials, String client) {
    return CompletableFuture.completedFuture(Identity.NOBODY);
  }

  /**
   * Returns who somebody is that has shown a certificate which an authority of the listener vouches
   * for, until he says more by {@link #identify}.
   *
   * @param client from where he comes, as {@link Responder#client}
   */
  default Identity identifyCertificate(X509Certificate certificate, String client) {
    return Identity.NOBODY;
  }

  /**
   * Returns why a caller may not make a request, without making it, or null if it may. A command
   * that takes several requests asks first, so that it is never rejected halfway. A rejection is
   * audited.
   *
   * @param client where the caller comes from, as {@link Responder#client}
   */
  default @Nullable KvException authorize(Identity who, String client, Request request) {
    return null;
  }

  /**
   * Is told that a transport has rejected a command because the caller is not authenticated.
   *
   * @param command the command's name in the transport's protocol
   */
  default void rejected(String command, String keyspace, String client) {}
}
