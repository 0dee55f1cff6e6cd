package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.internal.wiring.OptionValues;
import dev.quoin.kv.internal.wiring.Setting;
import dev.quoin.kv.internal.wiring.Wiring;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * Creates the gRPC server transport from configuration. The settings {@code threads}, {@code
 * keep-alive-seconds} and {@code default-timeout-millis} correspond to the components of {@link
 * GrpcOptions}.
 */
public final class GrpcServerTransportFactory implements ServerTransportFactory {
  private static final GrpcOptions DEFAULTS = GrpcOptions.defaults();
  private static final Setting<Integer> THREADS =
      Setting.number("threads", DEFAULTS.threads()).checked(it -> DEFAULTS.threads(it).threads());
  private static final Setting<Duration> KEEP_ALIVE =
      Setting.duration("keep-alive-seconds", ChronoUnit.SECONDS, DEFAULTS.keepAlive())
          .checked(it -> DEFAULTS.keepAlive(it).keepAlive());
  private static final Setting<Duration> DEFAULT_TIMEOUT =
      Setting.duration("default-timeout-millis", ChronoUnit.MILLIS, DEFAULTS.defaultTimeout())
          .checked(it -> DEFAULTS.defaultTimeout(it).defaultTimeout());

  private final GrpcOptions base;

  /** Creates a factory with the default options. Also called by {@link java.util.ServiceLoader}. */
  public GrpcServerTransportFactory() {
    this(GrpcOptions.defaults());
  }

  /**
   * Creates a factory whose transports have these options. Settings may change only those that are
   * defaults.
   */
  public GrpcServerTransportFactory(GrpcOptions options) {
    this.base = options;
  }

  @Override
  public String name() {
    return GrpcTransport.NAME;
  }

  @Override
  public ServerTransport create(Platform platform, Map<String, String> settings) {
    OptionValues inCode = OptionValues.NONE;
    inCode = unlessDefault(inCode, THREADS, base.threads());
    inCode = unlessDefault(inCode, KEEP_ALIVE, base.keepAlive());
    inCode = unlessDefault(inCode, DEFAULT_TIMEOUT, base.defaultTimeout());
    OptionValues values =
        inCode.merge(
            "transport " + name(),
            GrpcOptions.class,
            List.of(THREADS, KEEP_ALIVE, DEFAULT_TIMEOUT),
            settings);
    ServerTransport transport =
        GrpcTransport.server(
            base.platform(Wiring.platform(base.platform(), platform))
                .threads(values.get(THREADS))
                .keepAlive(values.get(KEEP_ALIVE))
                .defaultTimeout(values.get(DEFAULT_TIMEOUT)));
    return base.tls() == null ? transport : Wiring.requiringTls(transport, base);
  }

  /** A record does not say which of its components were set, so a default counts as unset. */
  private static <T> OptionValues unlessDefault(OptionValues values, Setting<T> setting, T value) {
    return value.equals(values.get(setting)) ? values : values.with(setting, value);
  }
}
