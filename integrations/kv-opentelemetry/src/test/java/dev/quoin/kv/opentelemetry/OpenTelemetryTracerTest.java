package dev.quoin.kv.opentelemetry;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.trace.RequestSpan;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import org.junit.jupiter.api.Test;

final class OpenTelemetryTracerTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String PARENT = "00-" + TRACE + "-00f067aa0ba902b7-01";

  @Test
  void tracerIsANoOpWithoutAnOpenTelemetrySdk() {
    assertThat(OpenTelemetryTracer.of(OpenTelemetry.noop())).isSameAs(Tracer.NONE);
    assertThat(OpenTelemetryTracer.ofProcess()).isSameAs(Tracer.NONE);
  }

  @Test
  void spanContinuesTheIncomingTraceContext() {
    try (Spans spans = new Spans(Sampler.parentBased(Sampler.alwaysOff()))) {
      Span span = spans.tracer().begin(Span.Kind.SERVER, "put", PARENT + " shop=7,bank=a b");
      assertThat(span.context()).matches("00-" + TRACE + "-[0-9a-f]{16}-01 shop=7,bank=a b");
      span.end(null);
      SpanData seen = spans.all().get(0);
      assertThat(seen.getTraceId()).isEqualTo(TRACE);
      assertThat(seen.getParentSpanId()).isEqualTo("00f067aa0ba902b7");
      assertThat(seen.getKind()).isEqualTo(SpanKind.SERVER);
    }
  }

  @Test
  void oversizedTraceStateIsNotPropagated() {
    try (Spans spans = new Spans(Sampler.alwaysOn())) {
      String state = " a=" + "x".repeat(255) + ",b=" + "y".repeat(255);
      assertThat(spans.tracer().begin(Span.Kind.SERVER, "put", PARENT + state).context())
          .matches("00-" + TRACE + "-[0-9a-f]{16}-01");
    }
  }

  @Test
  void unsampledRequestsGetTheNoOpSpan() {
    try (Spans spans = new Spans(Sampler.parentBased(Sampler.alwaysOff()))) {
      Tracer tracer = spans.tracer();
      assertThat(tracer.begin(Span.Kind.CLIENT, "put", null)).isSameAs(Span.NONE);
      assertThat(tracer.begin(Span.Kind.SERVER, "put", PARENT.replaceAll("1$", "0")))
          .isSameAs(Span.NONE);
      assertThat(tracer.begin(Span.Kind.SERVER, "put", "nonsense")).isSameAs(Span.NONE);
    }
  }

  @Test
  void clientSpanIsAChildOfTheThreadsCurrentSpan() {
    try (Spans spans = new Spans(Sampler.alwaysOn())) {
      var order = spans.openTelemetry.getTracer("shop").spanBuilder("order").startSpan();
      try (Scope _ = order.makeCurrent()) {
        spans.tracer().begin(Span.Kind.CLIENT, "put", null).end(null);
      }
      assertThat(spans.all().get(0).getParentSpanId())
          .isEqualTo(order.getSpanContext().getSpanId());
    }
  }

  @Test
  void failedSpanRecordsItsErrorCodeAndFailedAttempts() {
    try (Spans spans = new Spans(Sampler.alwaysOn())) {
      Span span = spans.tracer().begin(Span.Kind.CLIENT, "put", null);
      span.failedAttempt(ErrorCode.UNAVAILABLE);
      span.end(ErrorCode.DEADLINE_EXCEEDED);
      SpanData seen = spans.all().get(0);
      assertThat(seen.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
      assertThat(Spans.text(seen, "error.type")).isEqualTo("DEADLINE_EXCEEDED");
      assertThat(seen.getEvents().get(0).getAttributes().asMap().values())
          .containsExactly("UNAVAILABLE");
    }
  }

  @Test
  void requestSpanFollowsTheDatabaseSemanticConventions() {
    try (Spans spans = new Spans(Sampler.alwaysOn())) {
      Batch batch = Batch.builder().put(utf8("a"), utf8("1")).delete(utf8("b")).build();
      Request request = new Request.Batch("users", batch);
      RequestSpan.begin(spans.tracer(), Span.Kind.CLIENT, request, null).end(null);
      RequestSpan.begin(spans.tracer(), Span.Kind.CLIENT, new Request.GetShardMap(0), null)
          .end(null);
      SpanData seen = spans.all().get(0);
      assertThat(seen.getName()).isEqualTo("batch users");
      assertThat(Spans.text(seen, "db.system.name")).isEqualTo("quoin");
      assertThat(Spans.text(seen, "db.operation.name")).isEqualTo("batch");
      assertThat(Spans.text(seen, "db.namespace")).isEqualTo("users");
      assertThat(seen.getAttributes().get(AttributeKey.longKey("db.operation.batch.size")))
          .isEqualTo(2);
      assertThat(spans.all().get(1).getName()).isEqualTo("get_shard_map");
    }
  }
}
