package dev.quoin.kv.spi.trace;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import org.jspecify.annotations.Nullable;

/** Creates client and server spans by OpenTelemetry's semantic conventions for databases. */
public final class RequestSpan {

  private RequestSpan() {}

  /**
   * Starts the span of a request. It records the operation and the keyspace, but never a key.
   *
   * @param parent the parent context, as for {@link Tracer#begin}
   */
  @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
  public static Span begin(
      Tracer tracer, Span.Kind kind, Request request, @Nullable String parent) {
    String operation = request.type().label();
    String keyspace = request.keyspace();
    String name = keyspace == null ? operation : operation + " " + keyspace;
    Span span = tracer.begin(kind, name, parent);
    if (span == Span.NONE) {
      return span;
    }
    span.set("db.system.name", "quoin").set("db.operation.name", operation);
    if (keyspace != null) {
      span.set("db.namespace", keyspace);
    }
    int size = size(request);
    // The conventions omit the batch size for a single operation.
    return size < 2 ? span : span.set("db.operation.batch.size", size);
  }

  private static int size(Request request) {
    RequestType type = request.type();
    return type.hasIndependentParts()
        ? request.subrequests().size()
        : type.scope() == RequestType.Scope.KEYS ? request.keys().size() : 1;
  }
}
