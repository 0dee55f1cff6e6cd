package dev.quoin.kv.server.config;

import dev.quoin.kv.spi.internal.LocatedSettings;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.ListenOptions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one listener ({@code quoin.listeners.NAME}). Immutable.
 *
 * @param name the listener's name in the configuration
 * @param transport the name of the transport
 * @param options the endpoint, limits and timeouts
 * @param settings transport-specific settings, by name
 * @param tls the certificates for TLS, or null for plaintext
 */
public record ListenerConfig(
    String name,
    String transport,
    ListenOptions options,
    Map<String, String> settings,
    @Nullable TlsFiles tls) {
  /** Copies the settings. */
  public ListenerConfig {
    settings = LocatedSettings.copyOf(settings);
  }

  static ListenerConfig read(String name, String clusterId, Settings settings) {
    ListenOptions options =
        ListenOptions.at(settings.endpoint("endpoint"))
            .clusterId(clusterId)
            .maxFrameBytes((int) settings.size("max-frame", 1 << 10, 1 << 30))
            .maxConnections(settings.number("max-connections", 1, 1_000_000))
            .timeouts(
                settings.duration("handshake-timeout"), settings.duration("write-stall-timeout"));
    ListenerConfig config =
        new ListenerConfig(
            name,
            settings.name("transport"),
            options,
            settings.freeForm("settings"),
            TlsConfig.read(settings.block("tls"), "client-ca"));
    settings.rejectUnknown();
    return config;
  }
}
