package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.ignore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.trace.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TracesTest {
  private final ClientFixture fixture = new ClientFixture();
  private final List<String> events = new ArrayList<>();

  TracesTest() {
    fixture.builder.tracer((kind, name, parent) -> {
      events.add(name);
      return new RecordingSpan();
    });
  }

  private final class RecordingSpan implements Span {
    @Override
    public String context() {
      return "00-a-b-01";
    }

    @Override
    public Span set(String attribute, String value) {
      if (!attribute.startsWith("db.system") && !attribute.startsWith("db.operation")) {
        events.add(attribute + " " + value);
      }
      return this;
    }

    @Override
    public Span set(String attribute, long value) {
      return this;
    }

    @Override
    public void failedAttempt(ErrorCode code) {
      events.add("retry " + code);
    }

    @Override
    public void end(@Nullable ErrorCode failure) {
      events.add("end " + failure);
    }
  }

  @Test
  void retriedCallIsRecordedAsOneSpan() {
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(1_000);
    ScriptedCall second = fixture.node.take();
    assertThat(second.context.trace()).isEqualTo("00-a-b-01");
    second.answer(WRITTEN);
    assertAnswered(write);
    assertThat(events)
        .containsExactly("put users", "db.namespace users", "retry UNAVAILABLE", "end null");
  }

  @Test
  void spanRecordsAnErrorForAFailureButNotForAFailedCondition() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.DAMAGED, Outcome.NOT_APPLIED);
    assertFailed(read, ErrorCode.DAMAGED, Outcome.NOT_APPLIED);
    ignore(fixture.keyspace().putIfAbsent(KEY, VALUE));
    fixture.advanceMillis(10);
    fixture.node.take().answer(new Response.ConditionFailed(null));
    assertThat(events)
        .containsSubsequence("end DAMAGED", "db.response.status_code CONDITION_FAILED", "end null");
  }

  @Test
  void rangeDeletionThatTakesSeveralRequestsIsTracedAsOneSpan() {
    CompletableFuture<Long> deletion = fixture.keyspace().deleteRange(KeyRange.all());
    for (boolean more : new boolean[] {true, true, false}) {
      fixture.advanceMillis(10);
      ScriptedCall step = fixture.node.take();
      assertThat(step.context.trace()).isEqualTo("00-a-b-01");
      step.answer(new Response.Removed(5, more));
    }
    assertThat(deletion).isCompletedWithValue(15L);
    assertThat(events).containsExactly("delete_range users", "db.namespace users", "end null");
  }

  @Test
  void tracedCallsAreNotBatched() {
    fixture.builder.batching(BatcherOptions.defaults());
    for (int i = 0; i < 5; i++) {
      ignore(fixture.keyspace().get(KEY));
    }
    fixture.advanceMillis(10);
    for (int i = 0; i < 5; i++) {
      assertThat(fixture.node.take().request).isInstanceOf(Request.Get.class);
    }
  }
}
