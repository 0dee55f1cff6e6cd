package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.mapping.HelloFeatures;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.HelloRequest;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves the Hello call, which describes the node and later announces that it is draining. Hello
 * never reaches the {@link RequestHandler}, except for authentication.
 */
public final class HelloHandler implements ServerCallHandler<HelloRequest, HelloResponse> {

  private final RequestHandler handler;
  private final HelloResponse self;
  private final Set<HelloCall> openCalls = ConcurrentHashMap.newKeySet();
  private volatile boolean draining;

  HelloHandler(ListenOptions options, RequestHandler handler) {
    this.handler = handler;
    this.self =
        HelloFeatures.announce(HelloResponse.newBuilder())
            .setMultiplex(true)
            .setClusterId(options.clusterId())
            .setMaxRequestBytes(options.maxFrameBytes())
            .build();
  }

  @Override
  public ServerCall.Listener<HelloRequest> startCall(
      ServerCall<HelloRequest, HelloResponse> call, Metadata headers) {
    call.request(CallMemory.ONE_MESSAGE);
    return new HelloCall(call, headers);
  }

  /** Notifies all connected clients that the node is shutting down. */
  void drain() {
    draining = true;
    openCalls.forEach(HelloCall::announceDraining);
  }

  public static KvException wrongCluster(String requested, String own) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "cluster ID mismatch: the caller expects %s, but this node belongs to %s"
            .formatted(requested, own));
  }

  private final class HelloCall extends ServerCall.Listener<HelloRequest> {
    private final ServerCall<HelloRequest, HelloResponse> call;
    private final Metadata headers;
    private @Nullable HelloRequest received;
    private boolean ended;

    HelloCall(ServerCall<HelloRequest, HelloResponse> call, Metadata headers) {
      this.call = call;
      this.headers = headers;
    }

    @Override
    public void onMessage(@Nullable HelloRequest message) {
      received = message;
    }

    @Override
    public void onHalfClose() {
      String cluster = received == null ? "" : received.getClusterId();
      String own = self.getClusterId();
      if (!cluster.isEmpty() && !own.isEmpty() && !cluster.equals(own)) {
        refuse(wrongCluster(cluster, own));
        return;
      }
      Authentication.identify(handler, call, headers, who -> accept(), this::refuse);
    }

    private synchronized void refuse(KvException why) {
      if (!ended) {
        ended = true;
        StatusMapping.close(call, why);
      }
    }

    private void accept() {
      synchronized (this) {
        call.sendHeaders(new Metadata());
        if (!draining) {
          call.sendMessage(self);
        }
      }
      openCalls.add(this);
      if (draining) {
        announceDraining();
      }
    }

    synchronized void announceDraining() {
      if (!ended && !call.isCancelled()) {
        ended = true;
        call.sendMessage(self.toBuilder().setDraining(true).build());
        call.close(Status.OK, new Metadata());
      }
    }

    @Override
    public void onCancel() {
      openCalls.remove(this);
    }

    @Override
    public void onComplete() {
      openCalls.remove(this);
    }
  }
}
