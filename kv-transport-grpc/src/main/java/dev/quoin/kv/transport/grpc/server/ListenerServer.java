package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.channel.EventLoops;
import dev.quoin.kv.transport.grpc.channel.ReloadingSslContext;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.Errors.NativeIoException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A gRPC server on one port, with its own event loops and a {@link ConnectionGate}. */
public final class ListenerServer implements AutoCloseable {
  /** More than Quoin's client uses. Further calls wait on the client side. */
  private static final int MAX_CALLS_PER_CONNECTION = 8_192;

  private static final int MAX_HEADER_BYTES = 16 << 10;
  private static final long MIN_KEEP_ALIVE_SECONDS = 5;

  /** The default timeouts after which an unread response resets a call without a deadline. */
  private static final long TIMEOUTS_UNTIL_RESET = 2;

  private static final long SHUTDOWN_TIMEOUT_MILLIS = 5_000;
  private static final long GRACE_PERIOD_MILLIS = 500;
  private static final System.Logger LOG = System.getLogger(ListenerServer.class.getName());

  private final EventLoops loops;
  private final ConnectionGate gate;
  private final Server server;
  private final Endpoint endpoint;

  private ListenerServer(EventLoops loops, ConnectionGate gate, Server server, Endpoint endpoint) {
    this.loops = loops;
    this.gate = gate;
    this.server = server;
    this.endpoint = endpoint;
  }

  /**
   * Starts a server. On failure, releases its resources and throws {@code IN_USE}, {@code
   * INVALID_ARGUMENT} or {@code IO_ERROR}.
   */
  public static ListenerServer open(
      String threadName,
      ListenOptions options,
      GrpcOptions grpcOptions,
      List<ServerServiceDefinition> services,
      MemoryBudget budget) {
    InetSocketAddress address =
        new InetSocketAddress(options.endpoint().host(), options.endpoint().port());
    if (address.isUnresolved()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot listen on "
              + options.endpoint()
              + ": unknown host; use a host name or address of this machine");
    }
    long resetNanos = TIMEOUTS_UNTIL_RESET * grpcOptions.defaultTimeout().toNanos();
    EventLoops loops = new EventLoops(threadName, grpcOptions.threads());
    try {
      ConnectionGate gate = new ConnectionGate(options, grpcOptions, loops.group(), budget);
      NettyServerBuilder builder =
          NettyServerBuilder.forAddress(address)
              .channelFactory(() -> withGate(gate, loops.newServerChannel()))
              .bossEventLoopGroup(loops.group())
              .workerEventLoopGroup(loops.group())
              .directExecutor()
              .maxInboundMessageSize(options.maxFrameBytes())
              .maxInboundMetadataSize(MAX_HEADER_BYTES)
              .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
              .permitKeepAliveTime(MIN_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .addTransportFilter(gate.filter())
              .addStreamTracerFactory(CallMemory.factory(RpcMethods.NAMES, resetNanos))
              .addServices(services);
      if (options.tls() != null) {
        builder.sslContext(new ReloadingSslContext(options.tls(), false));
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

  private static ServerChannel withGate(ConnectionGate gate, ServerChannel channel) {
    channel.pipeline().addLast(gate);
    return channel;
  }

  private static KvException cannotListen(Endpoint endpoint, IOException failure) {
    Throwable reason = failure.getCause() == null ? failure : failure.getCause();
    return KvException.notApplied(
        BindFailure.codeOf(reason, endpoint),
        "cannot listen on " + endpoint + ": " + reason.getMessage(),
        // Callers look for a BindException, which the native transport does not throw.
        new BindException(reason.getMessage()).initCause(failure));
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  public int connections() {
    return gate.connections();
  }

  /** Releases the port and asks clients to start no new calls. Does not wait. */
  void stopListening() {
    server.shutdown();
  }

  /** Waits briefly for the connections to close gracefully, so that no response is lost. */
  void awaitGracefulClose() {
    if (!terminatesWithin(GRACE_PERIOD_MILLIS)) {
      LOG.log(
          System.Logger.Level.DEBUG, "{0}: closing the remaining connections forcibly", endpoint);
    }
  }

  /** Cancels all calls. Returns when the port is free and the threads have stopped. */
  @Override
  public void close() {
    server.shutdownNow();
    if (!loops.isCurrentThread()) {
      awaitEnd();
    }
    loops.close();
  }

  /**
   * Waits for termination, and closes connections forcibly if needed. gRPC would wait forever for a
   * client that does not read its GOAWAY frame.
   */
  private void awaitEnd() {
    if (terminatesWithin(GRACE_PERIOD_MILLIS)) {
      return;
    }
    gate.closeConnections();
    if (!terminatesWithin(SHUTDOWN_TIMEOUT_MILLIS)) {
      LOG.log(System.Logger.Level.WARNING, "{0}: connections did not close in time", endpoint);
    }
  }

  private boolean terminatesWithin(long millis) {
    try {
      return server.awaitTermination(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Maps a bind failure to an error code without parsing the message, which is localized. */
  private static final class BindFailure {
    /** A Linux errno value. The native transport is used only on Linux. */
    private static final int ADDRESS_IN_USE = 98;

    private static final int ADDRESS_NOT_AVAILABLE = 99;

    static ErrorCode codeOf(Throwable reason, Endpoint endpoint) {
      if (reason instanceof NativeIoException known) {
        return switch (Math.abs(known.expectedErr())) {
          case ADDRESS_IN_USE -> ErrorCode.IN_USE;
          case ADDRESS_NOT_AVAILABLE -> ErrorCode.INVALID_ARGUMENT;
          default -> ErrorCode.IO_ERROR;
        };
      }
      if (reason instanceof BindException) {
        return isLocalAddress(endpoint) ? ErrorCode.IN_USE : ErrorCode.INVALID_ARGUMENT;
      }
      return ErrorCode.IO_ERROR;
    }

    private static boolean isLocalAddress(Endpoint endpoint) {
      try {
        InetAddress address = InetAddress.getByName(endpoint.host());
        return address.isAnyLocalAddress() || NetworkInterface.getByInetAddress(address) != null;
      } catch (IOException e) {
        return false;
      }
    }
  }
}
