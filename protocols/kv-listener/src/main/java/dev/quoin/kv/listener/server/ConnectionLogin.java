package dev.quoin.kv.listener.server;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a connection's client. Unless a method says otherwise, use it on the event loop.
 */
@SuppressWarnings("ReferenceEquality") // Each login has its own identity object.
public final class ConnectionLogin {
  private final Channel channel;
  private final RequestHandler handler;
  private volatile @Nullable Identity identity;

  /** The last identity that was seen to be valid. */
  private volatile @Nullable Identity accepted;

  private BooleanSupplier canReconnect = () -> false;

  ConnectionLogin(Channel channel, RequestHandler handler) {
    this.channel = channel;
    this.handler = handler;
  }

  /**
   * Authenticates the client. Later requests on this connection use the resulting identity.
   *
   * @return a future of the identity, which fails with a {@link KvException} as described in {@link
   *     RequestHandler#identify}
   */
  public CompletableFuture<Identity> identify(Credentials credentials) {
    if (credentials.isNone()) {
      Identity certificateIdentity = certificateIdentity();
      if (certificateIdentity != Identity.NOBODY) {
        identity = certificateIdentity;
        return CompletableFuture.completedFuture(certificateIdentity);
      }
    }
    return handler
        .identify(credentials, client())
        .thenApply(found -> {
          accepted = found;
          identity = found;
          return found;
        });
  }

  /** Returns the client's identity: that of its last login, or else that of its TLS certificate. */
  public Identity identity() {
    Identity known = identity;
    if (known == null) {
      known = certificateIdentity();
      identity = known;
    }
    return known;
  }

  /** Returns whether the client's credentials were valid, but have expired or been revoked. */
  public boolean hasLoginEnded() {
    Identity known = identity;
    if (known == null || known == Identity.NOBODY) {
      return false;
    }
    if (!handler.isValid(known)) {
      return known == accepted;
    }
    if (known != accepted) {
      accepted = known;
    }
    return false;
  }

  /**
   * Closes the connection when its login has ended, it is idle, and {@code canReconnect} holds. For
   * protocols whose clients log in only when they connect.
   */
  public void closeWhenLoginEnds(BooleanSupplier canReconnect) {
    this.canReconnect = canReconnect;
  }

  boolean shouldReconnect() {
    return canReconnect.getAsBoolean() && hasLoginEnded();
  }

  /** Discards the identity of the last login. */
  public void forgetIdentity() {
    identity = null;
  }

  private Identity certificateIdentity() {
    SslHandler tls = handler.asksForIdentity() ? channel.pipeline().get(SslHandler.class) : null;
    X509Certificate presented = tls == null ? null : Tls.certificate(tls.engine().getSession());
    return presented == null ? Identity.NOBODY : handler.identifyCertificate(presented, client());
  }

  /** Returns whether the client must authenticate before it can send requests. */
  public boolean needsAuthentication() {
    return identity() == Identity.NOBODY && handler.asksForIdentity();
  }

  /** Returns the error for the first request that the client may not make, or null if none. */
  public @Nullable KvException authorize(List<Request> all) {
    for (Request request : all) {
      KvException why = handler.authorize(identity(), client(), request);
      if (why != null) {
        return why;
      }
    }
    return null;
  }

  /** Returns the client's address, or an empty string if unknown. May be called from any thread. */
  public String client() {
    return channel.remoteAddress() instanceof InetSocketAddress host ? host.getHostString() : "";
  }

  /** Returns the subject of the client's verified certificate, or null if it presented none. */
  public @Nullable String subject() {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return tls == null ? null : Tls.subject(tls.engine().getSession());
  }
}
