package dev.quoin.kv.cli.command;

import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import org.jspecify.annotations.Nullable;

/** The transport selected by {@code --transport}. */
public enum TransportKind {
  /** The native protocol. */
  NETTY,
  /** The gRPC protocol. */
  GRPC;

  /** Returns a new client transport, which uses TLS unless {@code tls} is null. */
  public ClientTransport client(@Nullable Tls tls) {
    return this == NETTY
        ? StoreOpener.netty(tls)
        : GrpcTransport.client(GrpcOptions.defaults().tls(tls));
  }
}
