package dev.quoin.kv.transport.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/** A third-party client: it uses only the {@code .proto} and gRPC's default settings. */
public final class ForeignClient implements AutoCloseable {
  private final ManagedChannel channel;

  public ForeignClient(Endpoint endpoint) {
    this(NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()));
  }

  private ForeignClient(NettyChannelBuilder builder) {
    channel = builder.usePlaintext().build();
  }

  /** Returns a client that buffers at most {@code bytes} of each unread response. */
  public static ForeignClient withWindow(Endpoint endpoint, int bytes) {
    return new ForeignClient(
        NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()).flowControlWindow(bytes));
  }

  public ManagedChannel channel() {
    return channel;
  }

  public static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Calls the method named after the message type: {@code Get} for a {@code GetRequest}. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // So that tests read well.
  public <Q extends Message, A extends Message> A call(Q request) {
    return (A) ClientCalls.blockingUnaryCall(channel, method(request), options(), request);
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  public <Q extends Message, A extends Message> Iterator<A> stream(Q request) {
    return (Iterator<A>)
        ClientCalls.blockingServerStreamingCall(channel, method(request), options(), request);
  }

  private static CallOptions options() {
    return CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  @SuppressWarnings("unchecked")
  private static <Q extends Message> MethodDescriptor<Q, Message> method(Q request) {
    String name = request.getDescriptorForType().getName().replace("Request", "");
    return (MethodDescriptor<Q, Message>)
        RpcMethods.ALL.stream()
            .map(RpcMethod::method)
            .filter(method -> name.equals(method.getBareMethodName()))
            .findFirst()
            .orElseThrow();
  }

  /** Returns the {@code ErrorInfo} in a failure's status details. */
  public static ErrorInfo errorInfo(StatusRuntimeException failure) throws Exception {
    return details(failure).getDetails(0).unpack(ErrorInfo.class);
  }

  public static boolean hasRetryInfo(StatusRuntimeException failure) {
    return details(failure).getDetailsList().stream().anyMatch(any -> any.is(RetryInfo.class));
  }

  private static com.google.rpc.Status details(StatusRuntimeException failure) {
    return io.grpc.protobuf.StatusProto.fromThrowable(failure);
  }

  @Override
  public void close() throws InterruptedException {
    channel.shutdownNow();
    if (!channel.awaitTermination(30, TimeUnit.SECONDS)) {
      throw new IllegalStateException("the channel did not terminate");
    }
  }
}
