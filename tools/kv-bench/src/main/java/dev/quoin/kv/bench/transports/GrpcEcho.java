package dev.quoin.kv.bench.transports;

import com.google.protobuf.BytesValue;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.kv.bench.load.Batches;
import dev.quoin.kv.bench.load.Load;
import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.spi.transport.Endpoint;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A unary echo client and server on plain grpc-java, which measure the overhead of gRPC itself.
 * Callbacks run directly on the event loops, which is the cheapest option and the one that Quoin's
 * transport uses.
 */
final class GrpcEcho implements Connector {
  private static final String SERVICE = "bench.Echo";
  private static final MethodDescriptor<BytesValue, BytesValue> METHOD =
      MethodDescriptor.<BytesValue, BytesValue>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Echo"))
          .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .build();

  private final EventLoopGroup group;

  GrpcEcho(int threads) {
    group =
        new MultiThreadIoEventLoopGroup(
            threads,
            new DefaultThreadFactory("bench-grpc", true),
            Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  /** Starts an echo server on a free port. */
  static Server server() throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(SERVICE)
            .addMethod(
                METHOD,
                ServerCalls.asyncUnaryCall((request, observer) -> {
                  observer.onNext(request);
                  observer.onCompleted();
                }))
            .build();
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .directExecutor()
        .addService(service)
        .build()
        .start();
  }

  @Override
  public CompletableFuture<LoadConnection> connect(Endpoint endpoint) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
            .usePlaintext()
            .eventLoopGroup(group)
            .channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
            .directExecutor()
            .disableRetry()
            .build();
    return CompletableFuture.completedFuture(new EchoConnection(channel));
  }

  @Override
  public void close() {
    var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private record EchoConnection(ManagedChannel channel) implements LoadConnection {
    @Override
    public CompletableFuture<Void> run(Load load) {
      return new Batches(load, this::send).start();
    }

    private void send(Batches batches, int requests) {
      Load load = batches.load();
      for (int i = 0; i < requests; i++) {
        BytesValue request =
            BytesValue.newBuilder()
                .setValue(UnsafeByteOperations.unsafeWrap(load.payload().value(load.nextKey())))
                .build();
        ClientCalls.asyncUnaryCall(
            channel.newCall(METHOD, CallOptions.DEFAULT), request, new Reply(batches));
      }
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }

  private record Reply(Batches batches) implements StreamObserver<BytesValue> {
    @Override
    public void onNext(BytesValue value) {}

    @Override
    public void onError(Throwable failure) {
      batches.broken();
      batches.ended(failure.toString());
    }

    @Override
    public void onCompleted() {
      batches.ended(null);
    }
  }
}
