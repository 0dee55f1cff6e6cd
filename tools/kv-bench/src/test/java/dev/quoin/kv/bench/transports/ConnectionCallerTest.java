package dev.quoin.kv.bench.transports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.bench.load.OpenLoad;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConnectionCallerTest {
  private final Clock clock = Platform.system().clock();
  private final Payload payload = new Payload(10, 4, 1);
  private final FakeConnection one = new FakeConnection();
  private final FakeConnection other = new FakeConnection();

  /** Queues calls until the test answers them. */
  private static final class FakeConnection implements Connection {
    final Deque<AnswerListener> calls = new ArrayDeque<>();

    @Override
    public Call call(RequestContext context, Request request, AnswerListener listener) {
      calls.add(listener);
      return new Call() {
        @Override
        public void request(int answers) {}

        @Override
        public void cancel() {}
      };
    }

    void answer(int valueLength) {
      Bytes value = Bytes.copyOf(new byte[valueLength]);
      calls
          .remove()
          .answered(new Response.Found(new Entry(Bytes.utf8("k"), value, new Version(1, 0))), true);
    }

    void fail(ErrorCode code) {
      calls.remove().failed(KvException.notApplied(code, "no"));
    }

    @Override
    public Endpoint endpoint() {
      return new Endpoint("localhost", 1);
    }

    @Override
    public int callsUnderWay() {
      return calls.size();
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public CompletableFuture<@Nullable KvException> closed() {
      return new CompletableFuture<>();
    }

    @Override
    public void close() {}
  }

  @Test
  void loadGeneratorUsesConnectionsRoundRobinAndClassifiesResponses() {
    ConnectionCaller caller =
        new ConnectionCaller(new Requests(payload, Operation.GET), List.of(one, other), clock);
    long start = clock.nanos();
    OpenLoad load = new OpenLoad(caller, payload.keyCount(), clock, 8, start, 1);
    for (int i = 0; i < 5; i++) {
      load.due(start, start);
    }
    assertThat(one.calls).hasSize(3);
    assertThat(other.calls).hasSize(2);
    one.answer(payload.valueLength() + 1);
    one.fail(ErrorCode.DEADLINE_EXCEEDED);
    one.fail(ErrorCode.OVERLOADED);
    other.answer(payload.valueLength());
    other.answer(payload.valueLength());
    assertThat(load.firstProblem()).contains("unexpected response");
    Result step = OverloadRun.metrics(load, 0.5);
    assertThat(step.get(Metric.SCHEDULED)).isEqualTo(10);
    assertThat(step.get(Metric.OFFERED)).isEqualTo(10);
    assertThat(step.get(Metric.ACCEPTED)).isEqualTo(4);
    assertThat(step.get(Metric.REFUSED)).isEqualTo(2);
    assertThat(step.get(Metric.FAILED)).isEqualTo(2);
  }

  @Test
  void benchmarkBuildsWriteRequestsAndAcceptsWriteResponsesOnlyForSetAndBatch() {
    for (Operation operation : List.of(Operation.GET, Operation.SET, Operation.BATCH)) {
      Requests requests = new Requests(payload, operation);
      assertThat(requests.request(3).isWrite()).isEqualTo(operation != Operation.GET);
      assertThat(requests.problem(new Response.Written(new Version(1, 0))) == null)
          .isEqualTo(operation != Operation.GET);
    }
    assertThat(new Requests(payload, Operation.BATCH).request(0))
        .isInstanceOfSatisfying(
            Request.Batch.class,
            batch -> assertThat(batch.batch().writes()).hasSize(Payload.BATCH_WRITES));
  }
}
