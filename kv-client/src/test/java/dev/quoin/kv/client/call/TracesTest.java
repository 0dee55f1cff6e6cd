package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.ignored;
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
  private final ClientFixture world = new ClientFixture();
  private final List<String> told = new ArrayList<>();

  TracesTest() {
    world.builder.tracer(
        (kind, name, parent) -> {
          told.add(name);
          return new Told();
        });
  }

  private final class Told implements Span {
    @Override
    public String context() {
      return "00-a-b-01";
    }

    @Override
    public Span set(String attribute, String value) {
      if (!attribute.startsWith("db.system") && !attribute.startsWith("db.operation")) {
        told.add(attribute + " " + value);
      }
      return this;
    }

    @Override
    public Span set(String attribute, long value) {
      return this;
    }

    @Override
    public void failedAttempt(ErrorCode why) {
      told.add("retry " + why);
    }

    @Override
    public void end(@Nullable ErrorCode failure) {
      told.add("end " + failure);
    }
  }

  @Test
  void aCallIsOneSpanWithAllItsAttempts() {
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.pass(10);
    world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    world.pass(1_000);
    ScriptedCall second = world.node.take();
    assertThat(second.context.trace()).isEqualTo("00-a-b-01");
    second.answer(WRITTEN);
    assertAnswered(write);
    assertThat(told)
        .containsExactly("put users", "db.namespace users", "retry UNAVAILABLE", "end null");
  }

  @Test
  void aFailureEndsItAndAConditionThatDidNotHoldIsNone() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    world.node.take().fail(ErrorCode.DAMAGED, Outcome.NOT_APPLIED);
    assertFailed(read, ErrorCode.DAMAGED, Outcome.NOT_APPLIED);
    ignored(world.keyspace().putIfAbsent(KEY, VALUE));
    world.pass(10);
    world.node.take().answer(new Response.ConditionFailed(null));
    assertThat(told)
        .containsSubsequence("end DAMAGED", "db.response.status_code CONDITION_FAILED", "end null");
  }

  @Test
  void theStepsOfARemovalAreOneCall() {
    CompletableFuture<Long> removal = world.keyspace().deleteRange(KeyRange.all());
    for (boolean more : new boolean[] {true, true, false}) {
      world.pass(10);
      ScriptedCall step = world.node.take();
      assertThat(step.context.trace()).isEqualTo("00-a-b-01");
      step.answer(new Response.Removed(5, more));
    }
    assertThat(removal).isCompletedWithValue(15L);
    assertThat(told).containsExactly("delete_range users", "db.namespace users", "end null");
  }

  @Test
  void whatIsPartOfATraceTravelsAlone() {
    world.builder.batching(BatcherOptions.defaults());
    for (int i = 0; i < 5; i++) {
      ignored(world.keyspace().get(KEY));
    }
    world.pass(10);
    for (int i = 0; i < 5; i++) {
      assertThat(world.node.take().request).isInstanceOf(Request.Get.class);
    }
  }
}
