package dev.quoin.kv.opentelemetry;

import dev.quoin.kv.spi.trace.Tracer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** An OpenTelemetry SDK that collects finished spans in memory. */
final class Spans implements AutoCloseable {
  private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
  private final SdkTracerProvider provider;

  final OpenTelemetry openTelemetry;

  Spans(Sampler sampler) {
    provider =
        SdkTracerProvider.builder()
            .setSampler(sampler)
            .addSpanProcessor(SimpleSpanProcessor.create(exporter))
            .build();
    openTelemetry = OpenTelemetrySdk.builder().setTracerProvider(provider).build();
  }

  Tracer tracer() {
    return OpenTelemetryTracer.of(openTelemetry);
  }

  List<SpanData> all() {
    return exporter.getFinishedSpanItems();
  }

  /** Renders a trace as a tree, with the kind, name and node of one span per line. */
  static String tree(List<SpanData> trace) {
    StringBuilder tree = new StringBuilder();
    trace.stream()
        .filter(span -> trace.stream().noneMatch(isParentOf(span)))
        .forEach(root -> add(tree, "", root, trace));
    return tree.toString();
  }

  private static Predicate<SpanData> isParentOf(SpanData span) {
    return other -> other.getSpanId().equals(span.getParentSpanId());
  }

  private static void add(StringBuilder tree, String indent, SpanData span, List<SpanData> trace) {
    String node = text(span, "quoin.node");
    tree.append(indent).append(span.getKind()).append(' ').append(span.getName());
    tree.append(node == null ? "" : " at " + node).append('\n');
    trace.stream()
        .filter(each -> each.getParentSpanId().equals(span.getSpanId()))
        .sorted(Comparator.comparing(each -> String.valueOf(text(each, "quoin.node"))))
        .forEach(child -> add(tree, indent + "  ", child, trace));
  }

  static String text(SpanData span, String attribute) {
    return span.getAttributes().get(AttributeKey.stringKey(attribute));
  }

  @Override
  public void close() {
    provider.close();
  }
}
