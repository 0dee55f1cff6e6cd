package dev.quoin.kv.opentelemetry;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.TraceHeaders;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adapts an OpenTelemetry span. Error messages are not recorded, as they may contain keys. */
final class RecordedSpan implements Span {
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
        .inject(Context.root().with(span), headers, (all, name, value) -> headers.put(name, value));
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
