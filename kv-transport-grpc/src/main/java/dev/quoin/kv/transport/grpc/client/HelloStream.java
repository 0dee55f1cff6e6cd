package dev.quoin.kv.transport.grpc.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.mapping.Authorization;
import dev.quoin.kv.transport.grpc.mapping.HelloFeatures;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.HelloRequest;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Hello call, the first stream on a connection. Its first response confirms that a node was
 * reached. It then stays open to report that the node is draining or the connection has broken.
 * Runs on the connection's event loop.
 */
final class HelloStream extends ClientCall.Listener<HelloResponse> {
  private final Endpoint endpoint;
  private final ManagedChannel channel;
  private final Link link;
  private final @Nullable String authorization;
  private final ClientCall<HelloRequest, HelloResponse> call;
  private final Consumer<HelloStream> onEnd;
  private final CompletableFuture<Connection> connected = new CompletableFuture<>();
  private @Nullable GrpcConnection connection;

  /** Creates the stream without starting it. {@code onEnd} is called when it closes. */
  HelloStream(Link link, Credentials credentials, Consumer<HelloStream> onEnd) {
    this.authorization = Authorization.text(credentials);
    this.link = link;
    this.endpoint = link.endpoint();
    this.channel = link.channel();
    this.onEnd = onEnd;
    this.call = channel.newCall(RpcMethods.HELLO, CallOptions.DEFAULT);
  }

  CompletableFuture<Connection> connected() {
    return connected;
  }

  void start(String clusterId) {
    Metadata headers = new Metadata();
    Authorization.put(headers, authorization);
    call.start(this, headers);
    call.request(2);
    call.sendMessage(HelloRequest.newBuilder().setClusterId(clusterId).build());
    call.halfClose();
  }

  @Override
  public void onMessage(HelloResponse message) {
    GrpcConnection known = connection;
    if (known != null) {
      if (message.getDraining()) {
        known.drained();
      }
      return;
    }
    if (message.getDraining()) {
      fail(KvException.notApplied(ErrorCode.UNAVAILABLE, endpoint + " is shutting down"));
      return;
    }
    if (HelloFeatures.isTooOld(message)) {
      fail(KvException.notApplied(ErrorCode.UNSUPPORTED, endpoint + " " + Feature.TOO_OLD));
      return;
    }
    GrpcConnection created = new GrpcConnection(link, authorization, message);
    connection = created;
    if (!connected.complete(created)) {
      created.close();
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    onEnd.accept(this);
    GrpcConnection known = connection;
    if (known == null) {
      fail(ConnectFailure.of(endpoint, status, trailers));
    } else if (status.isOk()) {
      known.drained();
    } else {
      known.broke(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "lost the connection to " + endpoint + ": " + StatusMapping.describe(status)));
    }
  }

  /** Fails the connection attempt, or closes the established connection. Thread-safe. */
  void end(KvException reason) {
    fail(reason);
    if (!connected.isCompletedExceptionally()) {
      connected.join().close();
    }
  }

  /** Fails the connection attempt, unless it has already completed. */
  void fail(KvException reason) {
    if (connected.completeExceptionally(reason)) {
      channel.shutdownNow();
    }
  }
}
