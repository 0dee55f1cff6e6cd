package dev.quoin.kv.client.batching;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BatcherTest {
  private final ClientFixture world = new ClientFixture();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();

  @BeforeEach
  void oneSendAtATime() {
    world.builder.batching(BatcherOptions.defaults().sends(1));
  }

  private void puts(int count) {
    for (int i = 0; i < count; i++) {
      calls.add(world.keyspace().put(KEY, VALUE));
    }
  }

  private void gets(int count) {
    for (int i = 0; i < count; i++) {
      calls.add(world.keyspace().get(KEY));
    }
  }

  /** Opens the session and has one call under way. */
  private ScriptedCall oneInFlight() {
    puts(1);
    world.pass(10);
    return world.node.take();
  }

  private static List<Request> parts(ScriptedCall call) {
    return ((Request.Many) call.request).requests();
  }

  @Test
  void aCallThatIsAloneIsSentAsItIs() {
    gets(1);
    world.pass(10);
    assertThat(world.node.calls.get(0).request).isInstanceOf(Request.Get.class);
    gets(1);
    world.pass(10);
    assertThat(world.node.calls).as("the next waits for it").hasSize(1);
  }

  @Test
  void callsThatComeWhileOneIsUnderWayTravelTogether() {
    ScriptedCall first = oneInFlight();
    puts(3);
    gets(2);
    puts(1);
    world.pass(10);
    assertThat(world.node.calls).isEmpty();
    first.answer(WRITTEN);
    world.pass(10);
    ScriptedCall together = world.node.take();
    assertThat(parts(together)).hasSize(6);
    assertThat(together.context.session()).isEqualTo(first.context.session());
    assertThat(together.context.sequence()).isEqualTo(2);
    assertThat(together.context.acknowledged()).isEqualTo(0);
    ClientFixture.answer(together);
    calls.forEach(ClientFixture::assertAnswered);
  }

  @Test
  void eachHasItsOwnAnswerAndIsRepeatedForItself() {
    ScriptedCall first = oneInFlight();
    puts(3);
    first.answer(WRITTEN);
    world.pass(10);
    world
        .node
        .take()
        .answer(
            new Response.Many(
                List.of(
                    WRITTEN,
                    new Response.Failed(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED, "too much"),
                    new Response.Failed(ErrorCode.NO_SPACE, Outcome.NOT_APPLIED, "full"))));
    assertAnswered(calls.get(1));
    assertThat(calls.get(2)).isNotDone();
    assertFailed(calls.get(3), ErrorCode.NO_SPACE, Outcome.NOT_APPLIED);
    world.pass(100);
    ScriptedCall again = world.node.take();
    assertThat(again.request).isInstanceOf(Request.Put.class);
    assertThat(again.context.sequence()).isEqualTo(3);
    again.answer(WRITTEN);
    assertAnswered(calls.get(2));
  }

  @Test
  void whenAllFailTogetherEachKnowsItsOutcome() {
    world.builder.retry(RetryOptions.never());
    ScriptedCall first = oneInFlight();
    puts(2);
    gets(1);
    first.answer(WRITTEN);
    world.pass(10);
    world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(calls.get(1), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(calls.get(2), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(calls.get(3), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void writesInDoubtAreSentAgainWithTheirSequences() {
    ScriptedCall first = oneInFlight();
    puts(3);
    first.answer(WRITTEN);
    world.pass(10);
    ScriptedCall together = world.node.take();
    world.nodeAnswers();
    together.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    world.pass(1_000);
    assertThat(calls).allMatch(CompletableFuture::isDone);
    calls.forEach(ClientFixture::assertAnswered);
    List<Long> sequences = new ArrayList<>();
    for (ScriptedCall call : world.node.calls) {
      int parts = call.request instanceof Request.Many many ? many.requests().size() : 1;
      for (int i = 0; i < parts; i++) {
        sequences.add(call.context.sequence() + i);
      }
    }
    assertThat(sequences).containsExactlyInAnyOrder(2L, 3L, 4L);
  }

  @Test
  void whatIsTooLargeTogetherGoesOneByOne() {
    ScriptedCall first = oneInFlight();
    gets(3);
    first.answer(WRITTEN);
    world.pass(10);
    ScriptedCall together = world.node.take();
    world.nodeAnswers();
    together.fail(ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    world.pass(10);
    calls.forEach(ClientFixture::assertAnswered);
    assertThat(world.node.calls).hasSize(3);
  }

  @Test
  void whatIsInDoubtTogetherStaysSoIfTheSessionHasExpiredWhenItGoesAlone() {
    ScriptedCall first = oneInFlight();
    puts(2);
    first.answer(WRITTEN);
    world.pass(10);
    world.node.take().fail(ErrorCode.TOO_LARGE, Outcome.IN_DOUBT);
    world.pass(10);
    while (!world.node.calls.isEmpty()) {
      world.node.take().fail(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
      world.pass(100);
    }
    for (CompletableFuture<?> call : calls.subList(calls.size() - 2, calls.size())) {
      ClientFixture.assertFailed(call, ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
    }
    assertThat(world.node.sessions).hasSize(1);
  }

  @Test
  void sequencesWithAGapTravelApart() {
    ScriptedCall first = oneInFlight();
    puts(1);
    calls.add(world.keyspace().count(KeyRange.all()));
    Bytes large = UnsafeBytes.wrap(new byte[300 << 10]);
    calls.add(world.keyspace().put(KEY, large));
    puts(1);
    world.pass(10);
    assertThat(world.node.calls).hasSize(2);
    first.answer(WRITTEN);
    world.pass(10);
    ScriptedCall second = world.node.calls.get(2);
    assertThat(second.request).isInstanceOf(Request.Put.class);
    assertThat(second.context.sequence()).isEqualTo(2);
    second.answer(WRITTEN);
    world.pass(10);
    ScriptedCall third = world.node.calls.get(3);
    assertThat(third.context.sequence()).isEqualTo(4);
  }

  @Test
  void givingOneUpLeavesTheOthersAlone() {
    ScriptedCall first = oneInFlight();
    puts(3);
    ((CallFuture<?>) calls.get(1)).abort();
    assertFailed(calls.get(1), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    first.answer(WRITTEN);
    world.pass(10);
    ScriptedCall together = world.node.take();
    assertThat(parts(together)).hasSize(2);
    assertThat(together.context.sequence()).isEqualTo(3);
    ((CallFuture<?>) calls.get(2)).abort();
    assertFailed(calls.get(2), ErrorCode.CANCELLED, Outcome.IN_DOUBT);
    ClientFixture.answer(together);
    assertAnswered(calls.get(3));
  }

  @Test
  void callsWithMuchLessTimeTravelApart() {
    ScriptedCall first = oneInFlight();
    gets(2);
    CompletableFuture<?> urgent = world.within(Duration.ofMillis(100)).get(KEY);
    first.answer(WRITTEN);
    world.pass(10);
    ScriptedCall patient = world.node.take();
    assertThat(parts(patient)).hasSize(2);
    ClientFixture.answer(patient);
    world.pass(10);
    world.node.take().answer(Response.Found.NOTHING);
    assertAnswered(urgent);
  }

  @Test
  void callsThatWaitFailAtTheirDeadlines() {
    ScriptedCall first = oneInFlight();
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int millis = 500; millis >= 100; millis -= 100) {
      reads.add(0, world.within(Duration.ofMillis(millis)).get(KEY));
    }
    for (int i = 0; i < reads.size(); i++) {
      assertThat(reads.get(i)).isNotDone();
      world.pass(100);
      assertFailed(reads.get(i), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    }
    first.answer(WRITTEN);
    world.pass(10);
    assertThat(world.node.calls).isEmpty();
  }

  @Test
  void callsMayLingerForCompany() {
    world.builder.batching(BatcherOptions.defaults().linger(Duration.ofMillis(5)));
    gets(1);
    world.pass(3);
    gets(2);
    assertThat(world.node.calls).isEmpty();
    world.nodeAnswers();
    world.pass(10);
    calls.forEach(ClientFixture::assertAnswered);
    assertThat(world.node.calls).hasSize(1);
    assertThat(parts(world.node.calls.get(0))).hasSize(3);
  }

  @Test
  void aNodeThatAnswersTooFewIsToldApart() {
    ScriptedCall first = oneInFlight();
    puts(1);
    gets(1);
    first.answer(WRITTEN);
    world.pass(10);
    world.node.take().answer(new Response.Many(List.of(WRITTEN)));
    assertFailed(calls.get(1), ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    assertFailed(calls.get(2), ErrorCode.INTERNAL, Outcome.NOT_APPLIED);
  }
}
