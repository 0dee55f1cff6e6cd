package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.v1.HelloRequest;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers those who ask who the node is, and tells them when it is about to stop. The transport
 * does that by itself; whoever answers requests never sees it.
 */
final class HelloHandler implements ServerCallHandler<HelloRequest, HelloResponse> {
  static final MethodDescriptor<HelloRequest, HelloResponse> METHOD =
      ServiceFile.KV.method(
          "Hello", HelloRequest.getDefaultInstance(), HelloResponse.getDefaultInstance());

  private final RequestHandler handler;
  private final HelloResponse self;
  private final Set<Greeted> greeted = ConcurrentHashMap.newKeySet();
  private volatile boolean draining;

  HelloHandler(ListenOptions options, RequestHandler handler) {
    this.handler = handler;
    this.self =
        HelloFeatures.announce(HelloResponse.newBuilder())
            .setClusterId(options.clusterId())
            .setMaxRequestBytes(options.maxFrameBytes())
            .build();
  }

  @Override
  public ServerCall.Listener<HelloRequest> startCall(
      ServerCall<HelloRequest, HelloResponse> call, Metadata headers) {
    call.request(CallMemory.ONE_MESSAGE);
    return new Greeted(call, headers);
  }

  /** Tells everybody that the node is about to stop. */
  void drain() {
    draining = true;
    greeted.forEach(Greeted::farewell);
  }

  static KvException wrongCluster(String named, String own) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "cluster: " + named + " (expected: " + own + ")");
  }

  private final class Greeted extends ServerCall.Listener<HelloRequest> {
    private final ServerCall<HelloRequest, HelloResponse> call;
    private final Metadata headers;
    private @Nullable HelloRequest asked;
    private boolean ended;

    Greeted(ServerCall<HelloRequest, HelloResponse> call, Metadata headers) {
      this.call = call;
      this.headers = headers;
    }

    @Override
    public void onMessage(@Nullable HelloRequest message) {
      asked = message;
    }

    @Override
    public void onHalfClose() {
      String cluster = asked == null ? "" : asked.getClusterId();
      String own = self.getClusterId();
      if (!cluster.isEmpty() && !own.isEmpty() && !cluster.equals(own)) {
        refuse(wrongCluster(cluster, own));
        return;
      }
      Callers.identify(handler, call, headers, who -> welcome(), this::refuse);
    }

    private synchronized void refuse(KvException why) {
      if (!ended) {
        ended = true;
        Failures.close(call, why);
      }
    }

    private void welcome() {
      synchronized (this) {
        call.sendHeaders(new Metadata());
        if (!draining) {
          call.sendMessage(self);
        }
      }
      greeted.add(this);
      if (draining) {
        farewell();
      }
    }

    synchronized void farewell() {
      if (!ended && !call.isCancelled()) {
        ended = true;
        call.sendMessage(self.toBuilder().setDraining(true).build());
        call.close(Status.OK, new Metadata());
      }
    }

    @Override
    public void onCancel() {
      greeted.remove(this);
    }

    @Override
    public void onComplete() {
      greeted.remove(this);
    }
  }
}
