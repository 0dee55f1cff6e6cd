package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.mapping.Authorization;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Authenticates the caller of a gRPC call, if the node requires authentication. */
final class Authentication {
  private Authentication() {}

  /**
   * Passes the caller's identity to {@code onSuccess}, or the error to {@code onFailure}. The
   * callback runs immediately if the result is already known, and otherwise on another thread.
   */
  static void identify(
      RequestHandler handler,
      ServerCall<?, ?> call,
      Metadata headers,
      Consumer<Identity> onSuccess,
      Consumer<KvException> onFailure) {
    if (!handler.asksForIdentity()) {
      onSuccess.accept(Identity.NOBODY);
      return;
    }
    Credentials credentials = Authorization.read(headers);
    X509Certificate presented = credentials.isNone() ? certificate(call) : null;
    if (presented != null) {
      onSuccess.accept(handler.identifyCertificate(presented, address(call)));
      return;
    }
    var _ =
        handler
            .identify(credentials, address(call))
            .whenComplete((identity, failure) -> {
              if (failure == null) {
                onSuccess.accept(identity);
              } else {
                onFailure.accept(reason(failure));
              }
            });
  }

  private static KvException reason(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof KvException known
        ? known
        : KvException.notApplied(
            ErrorCode.INTERNAL, "authentication failed with an internal error: " + cause);
  }

  private static @Nullable X509Certificate certificate(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    return session == null ? null : Tls.certificate(session);
  }

  /** Returns the caller's host address, or an empty string if it is unknown. */
  static String address(ServerCall<?, ?> call) {
    SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return from instanceof InetSocketAddress host ? host.getHostString() : "";
  }
}
