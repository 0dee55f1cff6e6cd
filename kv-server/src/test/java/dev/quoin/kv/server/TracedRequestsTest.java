package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.server.dispatch.FakeResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TracedRequestsTest {
  private static final Request PUT =
      new Request.Put("users", utf8("k"), utf8("v"), PutOptions.ALWAYS);
  private static final RequestContext PLAIN = RequestContext.until(1);

  private final List<RequestContext> handled = new ArrayList<>();
  private final List<String> begun = new ArrayList<>();
  private final Tracer unsampled =
      (kind, name, parent) -> {
        begun.add(name + " of " + parent);
        return Span.NONE;
      };

  @Test
  void tracingReturnsTheRequestHandlerUnwrappedIfNoTracerIsConfigured() {
    RequestHandler node = (context, request, responder) -> {};
    assertThat(TracedRequests.before(node, Tracer.NONE)).isSameAs(node);
  }

  @Test
  void tracingStartsSpansOnlyForBatchedRequestsThatCarryATraceContext() {
    RequestHandler traced =
        TracedRequests.before((context, request, to) -> handled.add(context), unsampled);
    Responder responder = new FakeResponder();
    List<Arrival> plain = List.of(new Arrival(PLAIN, PUT, responder));
    traced.handleAll(plain);
    assertThat(begun).isEmpty();
    Arrival other = new Arrival(PLAIN.withTrace("a"), PUT, responder);
    traced.handleAll(List.of(plain.get(0), other));
    assertThat(begun).containsExactly("put users of a");
    assertThat(handled).containsExactly(PLAIN, PLAIN, PLAIN);
  }

  @Test
  void tracingAllocatesNoMemoryForAnUntracedRequest() {
    RequestHandler traced = TracedRequests.before((context, request, to) -> {}, unsampled);
    Responder responder = new FakeResponder();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long minAllocated = Long.MAX_VALUE;
    int calls = 1_000;
    for (int round = 0; round < 20; round++) {
      long before = threads.getThreadAllocatedBytes(Thread.currentThread().threadId());
      for (int i = 0; i < calls; i++) {
        traced.handle(PLAIN, PUT, responder);
      }
      long after = threads.getThreadAllocatedBytes(Thread.currentThread().threadId());
      minAllocated = Math.min(minAllocated, after - before);
    }
    assertThat(minAllocated).isLessThan(calls);
  }
}
