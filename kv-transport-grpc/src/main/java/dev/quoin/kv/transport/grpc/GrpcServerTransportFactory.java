package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/**
 * Creates the gRPC server transport from configuration. The settings {@code threads}, {@code
 * keep-alive-seconds} and {@code default-timeout-millis} correspond to the components of {@link
 * GrpcOptions}.
 */
public final class GrpcServerTransportFactory implements ServerTransportFactory {
  /** Creates the factory. Called by {@link java.util.ServiceLoader}. */
  public GrpcServerTransportFactory() {}

  @Override
  public String name() {
    return GrpcTransport.NAME;
  }

  @Override
  public ServerTransport create(Platform platform, Map<String, String> settings) {
    GrpcOptions[] options = {GrpcOptions.defaults().platform(platform)};
    new SettingsReader("transport " + name(), settings)
        .smallNumber("threads", value -> options[0] = options[0].threads(value))
        .duration(
            "keep-alive-seconds",
            ChronoUnit.SECONDS,
            value -> options[0] = options[0].keepAlive(value))
        .duration(
            "default-timeout-millis",
            ChronoUnit.MILLIS,
            value -> options[0] = options[0].defaultTimeout(value))
        .end();
    return GrpcTransport.server(options[0]);
  }
}
