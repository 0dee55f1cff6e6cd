package dev.quoin.kv.opentelemetry;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.TraceHeaders;
import dev.quoin.kv.spi.trace.Tracer;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.HashMap;
import java.util.Map;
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
  @SuppressWarnings("ReferenceEquality") // The provider that does nothing is a single instance.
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

  /** Adapts an OpenTelemetry span. Error messages are not recorded, as they may contain keys. */
  private static final class RecordedSpan implements Span {
    private static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");

    /** The tracestate length that W3C Trace Context asks systems to propagate; more is dropped. */
    private static final int MAX_STATE_CHARS = 512;

    private final io.opentelemetry.api.trace.Span span;
    private final @Nullable String context;

    RecordedSpan(io.opentelemetry.api.trace.Span span) {
      this.span = span;
      this.context = span.getSpanContext().isSampled() ? context(span) : null;
    }

    private static @Nullable String context(io.opentelemetry.api.trace.Span span) {
      Map<String, String> headers = new HashMap<>();
      W3CTraceContextPropagator.getInstance()
          .inject(
              Context.root().with(span), headers, (all, name, value) -> headers.put(name, value));
      String state = headers.get(TraceHeaders.STATE);
      return TraceHeaders.join(
          headers.get(TraceHeaders.PARENT),
          state == null || state.length() > MAX_STATE_CHARS ? null : state);
    }

    @Override
    public @Nullable String context() {
      return context;
    }

    @Override
    public Span set(String attribute, String value) {
      span.setAttribute(attribute, value);
      return this;
    }

    @Override
    public Span set(String attribute, long value) {
      span.setAttribute(attribute, value);
      return this;
    }

    @Override
    public void failedAttempt(ErrorCode why) {
      span.addEvent("retry", Attributes.of(ERROR_TYPE, why.name()));
    }

    @Override
    public void end(@Nullable ErrorCode failure) {
      if (failure != null) {
        span.setAttribute(ERROR_TYPE, failure.name());
        span.setStatus(StatusCode.ERROR);
      }
      span.end();
    }
  }
}
