package dev.quoin.kv.http;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * Creates the HTTP server transport from settings: {@code threads}, {@code held-bytes}, {@code
 * timeout-millis} and {@code hosts} (comma-separated). See the corresponding methods of {@link
 * HttpOptions.Builder}.
 */
public final class HttpServerTransportFactory implements ServerTransportFactory {
  /** Creates the factory; called by {@link java.util.ServiceLoader}. */
  public HttpServerTransportFactory() {}

  @Override
  public String name() {
    return HttpTransport.NAME;
  }

  @Override
  public ServerTransport create(Platform platform, Map<String, String> settings) {
    HttpOptions.Builder options = HttpOptions.builder().platform(platform);
    new SettingsReader("transport " + name(), settings)
        .smallNumber("threads", options::threads)
        .size("held-bytes", options::heldBytes)
        .duration("timeout-millis", ChronoUnit.MILLIS, options::timeout)
        .text("hosts", names -> options.hosts(List.of(names.split("\\s*,\\s*", -1))))
        .end();
    return HttpTransport.server(options.build());
  }
}
