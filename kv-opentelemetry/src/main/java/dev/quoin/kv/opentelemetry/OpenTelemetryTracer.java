package dev.quoin.kv.opentelemetry;

import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.TraceHeaders;
import dev.quoin.kv.spi.trace.Tracer;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import org.jspecify.annotations.Nullable;

/**
 * A tracer that records spans with OpenTelemetry. Install it in a client with {@code
 * KvClient.builder().tracer(OpenTelemetryTracer.of(openTelemetry))}, or in a node with {@code
 * NodeParts.discovered().tracer(…)}.
 */
public final class OpenTelemetryTracer implements Tracer {
  private static final String SCOPE = "dev.quoin.kv";

  private static final TextMapGetter<String> HEADERS =
      new TextMapGetter<>() {
        @Override
        public @Nullable String get(@Nullable String context, String name) {
          if (context == null) {
            return null;
          }
          return switch (name) {
            case TraceHeaders.PARENT -> TraceHeaders.parent(context);
            case TraceHeaders.STATE -> TraceHeaders.state(context);
            default -> null;
          };
        }
      };

  private final io.opentelemetry.api.trace.Tracer tracer;

  private OpenTelemetryTracer(io.opentelemetry.api.trace.Tracer tracer) {
    this.tracer = tracer;
  }

  /** Returns a tracer backed by the given instance, or {@link Tracer#NONE} if that is a no-op. */
  public static Tracer of(OpenTelemetry openTelemetry) {
    TracerProvider provider = openTelemetry.getTracerProvider();
    return provider == TracerProvider.noop() ? NONE : new OpenTelemetryTracer(provider.get(SCOPE));
  }

  /**
   * Returns a tracer backed by {@link GlobalOpenTelemetry}, as set up by the Java agent or a
   * globally registered SDK. Call this after that setup: if there is no global instance yet, the
   * result is {@link Tracer#NONE} and none can be registered later.
   */
  public static Tracer ofProcess() {
    return of(GlobalOpenTelemetry.get());
  }

  @Override
  public Span begin(Span.Kind kind, String name, @Nullable String parent) {
    SpanBuilder builder =
        tracer
            .spanBuilder(name)
            .setSpanKind(
                switch (kind) {
                  case CLIENT -> SpanKind.CLIENT;
                  case SERVER -> SpanKind.SERVER;
                  case INTERNAL -> SpanKind.INTERNAL;
                });
    if (parent != null) {
      builder.setParent(
          W3CTraceContextPropagator.getInstance().extract(Context.root(), parent, HEADERS));
    }
    io.opentelemetry.api.trace.Span span = builder.startSpan();
    return span.isRecording() ? new RecordedSpan(span) : Span.NONE;
  }
}
