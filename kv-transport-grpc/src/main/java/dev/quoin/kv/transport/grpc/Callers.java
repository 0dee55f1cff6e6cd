package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Finds out who makes a call, where the node asks for that. */
final class Callers {
  private Callers() {}

  /**
   * Tells one of two who the caller is or why that is not known; at once where it is known already,
   * else later, on another thread.
   */
  static void identify(
      RequestHandler handler,
      ServerCall<?, ?> call,
      Metadata headers,
      Consumer<Identity> found,
      Consumer<KvException> unknown) {
    if (!handler.asksForIdentity()) {
      found.accept(Identity.NOBODY);
      return;
    }
    Credentials credentials = Authorization.read(headers);
    X509Certificate shown = credentials.isNone() ? certificate(call) : null;
    if (shown != null) {
      found.accept(handler.identifyCertificate(shown, address(call)));
      return;
    }
    var unused =
        handler
            .identify(credentials, address(call))
            .whenComplete(
                (who, failure) -> {
                  if (failure == null) {
                    found.accept(who);
                  } else {
                    unknown.accept(reason(failure));
                  }
                });
  }

  private static KvException reason(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof KvException known
        ? known
        : KvException.notApplied(ErrorCode.INTERNAL, "the node has failed: " + cause);
  }

  private static @Nullable X509Certificate certificate(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    return session == null ? null : Tls.certificate(session);
  }

  /** Returns the address from which a call comes, or an empty text. */
  static String address(ServerCall<?, ?> call) {
    SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return from instanceof InetSocketAddress host ? host.getHostString() : "";
  }
}
