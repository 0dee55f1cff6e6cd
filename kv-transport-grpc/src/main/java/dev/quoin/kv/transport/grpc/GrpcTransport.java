package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.transport.grpc.client.GrpcClientTransport;
import dev.quoin.kv.transport.grpc.peer.GrpcPeerTransport;
import dev.quoin.kv.transport.grpc.server.GrpcServerTransport;

/**
 * Creates the gRPC transports for clients, servers and connections between nodes.
 *
 * <p>A failed write has the outcome {@code NOT_APPLIED} only if it was never handed to a connection
 * or the node reported that outcome; see {@code docs/reference/grpc.md}. gRPC's transparent retries
 * are disabled, so each call is sent at most once.
 */
public final class GrpcTransport {
  /** The name of this transport in configuration and shard maps. */
  public static final String NAME = "grpc";

  private GrpcTransport() {}

  /** Returns a new client transport with the default options. The caller must close it. */
  public static ClientTransport client() {
    return client(GrpcOptions.defaults());
  }

  /** Returns a new client transport with the given options. The caller must close it. */
  public static ClientTransport client(GrpcOptions options) {
    ProtobufVersion.check();
    return new GrpcClientTransport(options);
  }

  /**
   * Returns a new client transport that makes each call an RPC of its own, instead of sending small
   * calls on a shared stream. That costs more CPU time, but lets a proxy route, authorize or count
   * each call. The caller must close it.
   */
  public static ClientTransport unaryClient(GrpcOptions options) {
    ProtobufVersion.check();
    return new GrpcClientTransport(options, false);
  }

  /** Returns a server transport with the default options. */
  public static ServerTransport server() {
    return server(GrpcOptions.defaults());
  }

  /** Returns a server transport with the given options. */
  public static ServerTransport server(GrpcOptions options) {
    ProtobufVersion.check();
    return new GrpcServerTransport(options);
  }

  /** Returns a new node-to-node transport with the default options. The caller must close it. */
  public static PeerTransport peer() {
    return peer(GrpcOptions.defaults());
  }

  /** Returns a new node-to-node transport with the given options. The caller must close it. */
  public static PeerTransport peer(GrpcOptions options) {
    ProtobufVersion.check();
    return new GrpcPeerTransport(options, HeapShare.WHOLE);
  }
}
