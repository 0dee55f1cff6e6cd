package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsMaterial;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS handlers of connections. They use Netty's native OpenSSL if it is on the class
 * path, and otherwise the JDK's implementation. Either way, the JDK verifies the certificates.
 * Thread-safe.
 */
public final class TlsHandlers {

  private static final Logger LOG = System.getLogger(Tls.class.getName());

  /** BoringSSL does not accept signatures on larger curves by default. */
  private static final int MAX_CURVE_BITS = 384;

  // Empty if the JDK is used. A context is freed once its key is unreachable and unused.
  private static final Map<TlsMaterial, Optional<SslContext>> SERVERS =
      Collections.synchronizedMap(new WeakHashMap<>());
  private static final Map<TlsMaterial, Optional<SslContext>> CLIENTS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private TlsHandlers() {}

  /** Returns the handler of an accepted connection. */
  public static SslHandler accepting(Tls tls, ByteBufAllocator allocator) {
    TlsMaterial material = tls.material();
    Optional<SslContext> context =
        material == null
            ? Optional.empty()
            : SERVERS.computeIfAbsent(material, TlsHandlers::server);
    return context.isEmpty()
        ? new SslHandler(tls.accepting())
        : context.get().newHandler(allocator);
  }

  /**
   * Returns the handler of an outgoing connection, whose peer's certificate must match the host.
   */
  public static SslHandler connecting(Tls tls, ByteBufAllocator allocator, String host, int port) {
    TlsMaterial material = tls.material();
    Optional<SslContext> context =
        material == null
            ? Optional.empty()
            : CLIENTS.computeIfAbsent(material, TlsHandlers::client);
    if (context.isEmpty()) {
      return new SslHandler(tls.connecting(host, port));
    }
    SslHandler handler = context.get().newHandler(allocator, host, port);
    // A system property of the application can turn off Netty's own check of the host name.
    SSLEngine engine = handler.engine();
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return checked(handler);
  }

  /**
   * Returns whether OpenSSL failed a handshake. The server may have a key that only the JDK
   * supports, so the client should try again with that.
   */
  public static boolean failedInOpenSsl(@Nullable SslHandler handler) {
    return handler != null
        && handler.engine() instanceof ReferenceCountedOpenSslEngine
        && handler.handshakeFuture().cause() instanceof SSLHandshakeException;
  }

  /** Rejects an expired certificate in a resumed session too, which skips the trust manager. */
  private static SslHandler checked(SslHandler handler) {
    handler
        .handshakeFuture()
        .addListener(done -> {
          X509Certificate peer =
              done.isSuccess() ? Tls.certificate(handler.engine().getSession()) : null;
          try {
            if (peer != null) {
              peer.checkValidity();
            }
          } catch (CertificateException expired) {
            ((Channel) done.getNow()).close();
          }
        });
    return handler;
  }

  private static Optional<SslContext> server(TlsMaterial material) {
    // A client's certificate may have a key that BoringSSL does not support, and a server cannot
    // retry.
    if (material.keyManagers() == null || material.trustManagers() != null || !isNative(material)) {
      return Optional.empty();
    }
    Optional<SslContext> context = build(SslContextBuilder.forServer(material.keyManagers()));
    if (context.isPresent()) {
      LOG.log(Level.INFO, "TLS uses {0}", OpenSsl.versionString());
    }
    return context;
  }

  private static Optional<SslContext> client(TlsMaterial material) {
    // Without a CA, Netty would trust the system's.
    if (material.trustManagers() == null || !isNative(material)) {
      return Optional.empty();
    }
    return build(
        SslContextBuilder.forClient()
            .keyManager(material.keyManagers())
            .trustManager(material.trustManagers()));
  }

  private static boolean isNative(TlsMaterial material) {
    return material.publicKeys().stream().allMatch(TlsHandlers::isSupported)
        && OpenSsl.isAvailable()
        && SslProvider.isTlsv13Supported(SslProvider.OPENSSL);
  }

  private static boolean isSupported(PublicKey key) {
    return key instanceof ECPublicKey curve
        ? curve.getParams().getOrder().bitLength() <= MAX_CURVE_BITS
        : key instanceof RSAPublicKey && key.getAlgorithm().equals("RSA");
  }

  private static Optional<SslContext> build(SslContextBuilder builder) {
    try {
      return Optional.of(builder.sslProvider(SslProvider.OPENSSL).protocols(Tls.VERSION).build());
    } catch (SSLException e) {
      LOG.log(Level.WARNING, "OpenSSL rejected the certificates, so TLS uses the JDK: " + e);
      return Optional.empty();
    }
  }
}
