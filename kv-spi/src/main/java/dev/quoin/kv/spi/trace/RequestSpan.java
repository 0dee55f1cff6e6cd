package dev.quoin.kv.spi.trace;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import org.jspecify.annotations.Nullable;

/** The span of a request at either end of a wire, named as databases name theirs. */
public final class RequestSpan {

  private RequestSpan() {}

  /**
   * Begins the span of a request, which tells what is done in which keyspace, and of no key.
   *
   * @param parent as {@link Tracer#begin}
   */
  public static Span begin(
      Tracer tracer, Span.Kind kind, Request request, @Nullable String parent) {
    String operation = RequestType.of(request).label();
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
    // As conventions have it, one operation is no batch.
    return size < 2 ? span : span.set("db.operation.batch.size", size);
  }

  private static int size(Request request) {
    RequestType type = RequestType.of(request);
    return type == RequestType.MANY
        ? RequestType.parts(request).size()
        : type.scope() == RequestType.Scope.KEYS ? RequestType.keys(request).size() : 1;
  }
}
