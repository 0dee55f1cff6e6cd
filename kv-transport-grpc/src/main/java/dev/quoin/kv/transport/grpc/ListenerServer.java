package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A gRPC server on one port, with event loops of its own and a {@link Gate} before it. */
final class ListenerServer implements AutoCloseable {
  /** More than a client of ours ever has; further calls wait in the client. */
  private static final int MAX_CALLS_PER_CONNECTION = 8_192;

  private static final int MAX_HEADER_BYTES = 16 << 10;
  private static final long SHORTEST_KEEP_ALIVE_SECONDS = 5;

  /** A call is to be over, and its answer read, after so many times what it may take. */
  private static final long TIMEOUTS_UNTIL_RESET = 2;

  private static final long LONGEST_END_MILLIS = 5_000;
  private static final long LONGEST_FAREWELL_MILLIS = 500;
  private static final System.Logger LOG = System.getLogger(ListenerServer.class.getName());

  private final EventLoops loops;
  private final Gate gate;
  private final Server server;
  private final Endpoint endpoint;

  private ListenerServer(EventLoops loops, Gate gate, Server server, Endpoint endpoint) {
    this.loops = loops;
    this.gate = gate;
    this.server = server;
    this.endpoint = endpoint;
  }

  /** Throws IN_USE, INVALID_ARGUMENT or IO_ERROR, and leaves nothing behind then. */
  static ListenerServer open(
      String threadName,
      ListenOptions options,
      GrpcOptions own,
      List<ServerServiceDefinition> services,
      MemoryBudget room) {
    InetSocketAddress address =
        new InetSocketAddress(options.endpoint().host(), options.endpoint().port());
    if (address.isUnresolved()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "listen at: "
              + options.endpoint()
              + " (expected: a host name or address of this machine)");
    }
    long resetNanos = TIMEOUTS_UNTIL_RESET * own.defaultTimeout().toNanos();
    EventLoops loops = new EventLoops(threadName, own.threads());
    try {
      Gate gate = new Gate(options, own, loops.group(), room);
      NettyServerBuilder builder =
          NettyServerBuilder.forAddress(address)
              .channelFactory(() -> behind(gate, loops.newServerChannel()))
              .bossEventLoopGroup(loops.group())
              .workerEventLoopGroup(loops.group())
              .directExecutor()
              .maxInboundMessageSize(options.maxFrameBytes())
              .maxInboundMetadataSize(MAX_HEADER_BYTES)
              .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
              .permitKeepAliveTime(SHORTEST_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .addTransportFilter(gate.filter())
              .addStreamTracerFactory(CallMemory.factory(Verbs.NAMES, resetNanos))
              .addServices(services);
      if (options.tls() != null) {
        builder.sslContext(new CurrentSslContext(options.tls(), false));
      }
      Server server = builder.build().start();
      Endpoint endpoint = new Endpoint(options.endpoint().host(), server.getPort());
      return new ListenerServer(loops, gate, server, endpoint);
    } catch (IOException e) {
      loops.close();
      throw cannotListen(options.endpoint(), e);
    } catch (RuntimeException | Error e) {
      loops.close();
      throw e;
    }
  }

  private static ServerChannel behind(Gate gate, ServerChannel channel) {
    channel.pipeline().addLast(gate);
    return channel;
  }

  private static KvException cannotListen(Endpoint endpoint, IOException failure) {
    Throwable reason = failure.getCause() == null ? failure : failure.getCause();
    return KvException.notApplied(
        BindFailure.codeOf(reason, endpoint),
        "cannot listen at " + endpoint + ": " + reason.getMessage(),
        failure);
  }

  Endpoint endpoint() {
    return endpoint;
  }

  int connections() {
    return gate.connections();
  }

  /** Frees the port and asks the connections to begin no more calls; does not wait. */
  void stopListening() {
    server.shutdown();
  }

  /** Lets the connections end by themselves, for a moment, so that nothing sent is lost. */
  void awaitFarewell() {
    if (!isOverWithin(LONGEST_FAREWELL_MILLIS)) {
      LOG.log(System.Logger.Level.DEBUG, "{0}: connections are ended by force", endpoint);
    }
  }

  /** Ends everything at once; returns when the port is free and the threads have ended. */
  @Override
  public void close() {
    server.shutdownNow();
    if (!loops.isCurrentThread()) {
      awaitEnd();
    }
    loops.close();
  }

  /** gRPC waits until each client has taken its farewell, which some never do. */
  private void awaitEnd() {
    if (isOverWithin(LONGEST_FAREWELL_MILLIS)) {
      return;
    }
    gate.closeConnections();
    if (!isOverWithin(LONGEST_END_MILLIS)) {
      LOG.log(System.Logger.Level.WARNING, "{0}: connections do not end", endpoint);
    }
  }

  private boolean isOverWithin(long millis) {
    try {
      return server.awaitTermination(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
