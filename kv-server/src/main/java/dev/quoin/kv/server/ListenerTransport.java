package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import org.jspecify.annotations.Nullable;

/** A listener's transport and TLS context, created first so that bad settings fail fast. */
record ListenerTransport(ListenerConfig config, ServerTransport transport, @Nullable Tls tls) {
  /** Throws INVALID_ARGUMENT for invalid settings, UNSUPPORTED if the transport lacks TLS. */
  static ListenerTransport of(ListenerConfig config, Components parts) {
    ServerTransport transport =
        parts.transports().apply(config).create(parts.platform(), config.settings());
    if (config.tls() == null) {
      return new ListenerTransport(config, transport, null);
    }
    if (!transport.hasTls()) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "quoin.listeners.%s.tls is set, but transport %s does not support TLS"
              .formatted(config.name(), config.transport()));
    }
    return new ListenerTransport(config, transport, Tls.open(config.tls(), parts.platform()));
  }

  Listener listen(ListenOptions options, RequestHandler handler, NodeProbe probe) {
    return transport.listen(options.tls(tls), handler, probe);
  }
}
