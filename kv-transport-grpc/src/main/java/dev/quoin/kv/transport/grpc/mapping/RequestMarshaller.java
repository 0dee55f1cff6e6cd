package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A marshaller that returns null for a malformed request. If it threw, gRPC would fail the call as
 * a server error and log it.
 */
final class RequestMarshaller<Q extends Message> implements Marshaller<Q> {
  private final Marshaller<Q> messages;

  RequestMarshaller(Q kind) {
    this.messages = ProtoUtils.marshaller(kind);
  }

  @Override
  public InputStream stream(Q request) {
    return messages.stream(request);
  }

  @Override
  public @Nullable Q parse(InputStream bytes) {
    try {
      return messages.parse(bytes);
    } catch (StatusRuntimeException e) {
      if (e.getCause() instanceof InvalidProtocolBufferException) {
        return null;
      }
      throw e;
    }
  }
}
