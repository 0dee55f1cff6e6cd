package dev.quoin.kv.opentelemetry;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestCluster;
import dev.quoin.kv.testkit.TestClusterOptions;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the trace of a write in a three-node cluster. */
@Tag("integration")
final class TracedClusterTest {
  private static final int FILE_BYTES = 1 << 20;

  private final Spans spans = new Spans(Sampler.parentBased(Sampler.alwaysOn()));
  private final TestCluster cluster =
      TestCluster.start(
          TestClusterOptions.of(
                  new MmapEngineFactory(),
                  (directory, platform) ->
                      MmapLog.open(
                          MmapLogOptions.at(directory)
                              .withPlatform(platform)
                              .withFileBytes(FILE_BYTES)))
              .settings(Map.of("segment-bytes", "65536", "index-memory-bytes", "4194304"))
              .shards(1)
              .tracer(spans.tracer()));

  @AfterEach
  void close() {
    cluster.close();
    spans.close();
  }

  /** Puts an entry inside an application span, and returns the trace ID. */
  private String put(Kv kv) {
    Span order = spans.openTelemetry.getTracer("shop").spanBuilder("order").startSpan();
    try (Scope _ = order.makeCurrent()) {
      kv.keyspace("default").put(utf8("secret key"), utf8("secret value"));
    } finally {
      order.end();
    }
    return order.getSpanContext().getTraceId();
  }

  /**
   * Puts with each client in turn until one trace is complete with {@code size} spans. Early puts
   * can take another path while the client learns the leader, and a follower that is still starting
   * records no span for them.
   */
  private List<SpanData> putUntil(int size, Kv... clients) throws Exception {
    Set<String> ids = new HashSet<>();
    List<SpanData> found = new ArrayList<>();
    Awaits.until(
        "a complete trace of " + size + " spans",
        () -> {
          ids.add(put(clients[ids.size() % clients.length]));
          spans.all().stream()
              .filter(span -> ids.contains(span.getTraceId()))
              .collect(Collectors.groupingBy(SpanData::getTraceId))
              .values()
              .stream()
              .filter(trace -> trace.size() == size && isComplete(trace))
              .findAny()
              .ifPresent(found::addAll);
          return !found.isEmpty();
        });
    return found;
  }

  /** Returns whether every replica has applied the put and every parent span has ended. */
  private static boolean isComplete(List<SpanData> trace) {
    Set<String> ended = trace.stream().map(SpanData::getSpanId).collect(Collectors.toSet());
    return trace.stream().filter(span -> span.getName().equals("apply")).count() == 3
        && trace.stream().filter(span -> !ended.contains(span.getParentSpanId())).count() == 1;
  }

  /** Returns the node at which a span of this name was recorded. */
  private static String node(List<SpanData> trace, String name) {
    return trace.stream()
        .filter(span -> span.getName().equals(name))
        .map(span -> Spans.text(span, "quoin.node"))
        .findFirst()
        .orElse("nowhere");
  }

  @Test
  void putProducesOneTraceFromTheApplicationToEveryReplica() throws Exception {
    try (Kv client = cluster.client()) {
      List<SpanData> trace = putUntil(7, client);
      assertThat(Spans.tree(trace))
          .isEqualTo(
              """
              INTERNAL order
                CLIENT put default
                  SERVER put default at %1$s
                    INTERNAL replicate at %1$s
                      INTERNAL apply at n1
                      INTERNAL apply at n2
                      INTERNAL apply at n3
              """
                  .formatted(node(trace, "replicate")));
      assertThat(trace).noneMatch(span -> span.toString().contains("secret"));
    }
  }

  @Test
  void followerPropagatesTheTraceWhenItForwardsAWrite() throws Exception {
    try (Kv one = cluster.client("n1");
        Kv other = cluster.client("n2")) {
      List<SpanData> trace = putUntil(8, one, other);
      assertThat(Spans.tree(trace))
          .isEqualTo(
              """
              INTERNAL order
                CLIENT put default
                  SERVER put default at %2$s
                    CLIENT forward at %2$s
                      INTERNAL replicate at %1$s
                        INTERNAL apply at n1
                        INTERNAL apply at n2
                        INTERNAL apply at n3
              """
                  .formatted(node(trace, "replicate"), node(trace, "forward")));
    }
  }
}
