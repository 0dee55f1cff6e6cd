package dev.quoin.kv.cli.bounded;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.InputStream;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A gRPC connection that sends any bytes as a request, and ignores the responses. */
final class RawGrpc implements AutoCloseable {
  private static final MethodDescriptor.Marshaller<ByteString> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString value) {
          return value.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
          return ByteString.EMPTY;
        }
      };

  private final ManagedChannel channel;

  RawGrpc(int port) {
    channel =
        Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
            .build();
  }

  /** Encodes a length-delimited field. */
  static ByteString field(int number, ByteString content) {
    var value = UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
    return UnknownFieldSet.newBuilder().addField(number, value).build().toByteString();
  }

  static ByteString field(int number, String text) {
    return field(number, ByteString.copyFromUtf8(text));
  }

  static ByteString repeat(ByteString bytes, int times) {
    return ByteString.copyFrom(
        ByteString.copyFrom(Collections.nCopies(times, bytes)).toByteArray());
  }

  /**
   * Sends a request. The node holds it until {@link Call#end}.
   *
   * @param compression "gzip" or "identity"
   */
  Call start(String method, String compression, ByteString request) {
    ClientCall<ByteString, ByteString> call =
        channel.newCall(
            MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(method.contains("/") ? method : "quoin.kv.v1.Kv/" + method)
                .build(),
            CallOptions.DEFAULT
                .withCompression(compression)
                .withDeadlineAfter(1, TimeUnit.MINUTES));
    CompletableFuture<Status> status = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status closed, Metadata trailers) {
            status.complete(closed);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request);
    return new Call(call, status);
  }

  /** Makes a whole call, and returns its status. */
  String call(String method, String compression, ByteString request) {
    Call call = start(method, compression, request);
    call.end();
    return call.awaitStatus();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  record Call(ClientCall<?, ?> call, CompletableFuture<Status> status) {
    void end() {
      call.halfClose();
    }

    /** Returns the code and description of the call's status. */
    String awaitStatus() {
      Status ended = status.join();
      return ended.isOk() ? "OK" : ended.getCode() + ": " + ended.getDescription();
    }
  }
}
