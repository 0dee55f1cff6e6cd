package dev.quoin.kv.transport.grpc.client;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Grpc;
import io.grpc.Metadata;

/**
 * Detects whether a write was handed to a connection, which determines the outcome if it fails.
 *
 * <p>gRPC sends nothing until it has created the call's stream on a ready connection, and it
 * reports that to the tracer. With transparent retries disabled, this happens at most once. So a
 * call that ends without a stream is {@code NOT_APPLIED}. Once the stream exists, bytes may be sent
 * at any time, even after cancellation, so the write is {@code IN_DOUBT} unless the node reports
 * otherwise.
 */
final class SendTracer extends ClientStreamTracer.Factory {
  private volatile boolean created;

  boolean mayHaveBeenSent() {
    return created;
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(
          @Grpc.TransportAttr Attributes transportAttributes, Metadata sentHeaders) {
        created = true;
      }
    };
  }
}
