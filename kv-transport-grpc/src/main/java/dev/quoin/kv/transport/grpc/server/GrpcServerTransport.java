package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;

/** The gRPC server transport. Each listener has its own threads, which stop when it closes. */
public final class GrpcServerTransport implements ServerTransport {
  private final GrpcOptions options;

  public GrpcServerTransport(GrpcOptions options) {
    this.options = options;
  }

  @Override
  public String name() {
    return GrpcTransport.NAME;
  }

  @Override
  public boolean hasTls() {
    return true;
  }

  @Override
  public Listener listen(ListenOptions listenOptions, RequestHandler handler) {
    return listen(listenOptions, handler, HeapShare.WHOLE);
  }

  @Override
  public Listener listen(ListenOptions listenOptions, RequestHandler handler, NodeProbe node) {
    return listen(listenOptions, handler, new HeapShare(node.memoryBytes()));
  }

  private Listener listen(ListenOptions listenOptions, RequestHandler handler, HeapShare heap) {
    return new GrpcListener(
        listenOptions, options, handler, MemoryBudget.of(listenOptions.maxFrameBytes(), heap));
  }
}
