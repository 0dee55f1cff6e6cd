package dev.quoin.kv.transport.grpc.channel;

import dev.quoin.kv.spi.tls.Tls;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/** Uses the current certificates for each new connection, so that they can be rotated. */
@SuppressWarnings("deprecation") // SslContext's abstract methods use a deprecated type.
public final class ReloadingSslContext extends SslContext {
  private static final ApplicationProtocolConfig HTTP_2 =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          "h2");

  private final Tls tls;
  private final boolean isClient;

  public ReloadingSslContext(Tls tls, boolean isClient) {
    this.tls = tls;
    this.isClient = isClient;
  }

  private JdkSslContext current() {
    return new JdkSslContext(
        tls.context(),
        isClient,
        null,
        IdentityCipherSuiteFilter.INSTANCE,
        HTTP_2,
        !isClient && tls.verifies() ? ClientAuth.REQUIRE : ClientAuth.NONE,
        new String[] {Tls.VERSION},
        false);
  }

  @Override
  public boolean isClient() {
    return isClient;
  }

  @Override
  public List<String> cipherSuites() {
    return current().cipherSuites();
  }

  @Override
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current().applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return current().newEngine(allocator, host, port);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current().sessionContext();
  }
}
