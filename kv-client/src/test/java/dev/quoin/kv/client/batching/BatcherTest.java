package dev.quoin.kv.client.batching;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ClusterFixture;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which calls share a request. A batched call must end as it would by itself. */
class BatcherTest {
  private static final Response LEFT_OUT = Request.WriteAll.LEFT_OUT;

  private final ClientFixture fixture = new ClientFixture();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();

  @BeforeEach
  void oneSendAtATime() {
    fixture.builder.batching(BatcherOptions.defaults().sends(1));
  }

  /** Returns the key of the call with this number. */
  private static Bytes key(int call) {
    return Bytes.utf8("k" + call);
  }

  private void puts(int count) {
    for (int i = 0; i < count; i++) {
      calls.add(fixture.keyspace().put(key(calls.size()), VALUE));
    }
  }

  private void gets(int count) {
    for (int i = 0; i < count; i++) {
      calls.add(fixture.keyspace().get(key(calls.size())));
    }
  }

  /** Leaves call 0 in flight, after the client has connected and opened its session. */
  private ScriptedCall oneInFlight(IntConsumer kind) {
    ClientFixture.ignore(fixture.keyspace().put(KEY, VALUE));
    fixture.advanceMillis(10);
    ClientFixture.answer(fixture.node.take());
    kind.accept(1);
    return next();
  }

  private ScriptedCall next() {
    fixture.advanceMillis(2);
    return fixture.node.take();
  }

  /** Returns the request that the calls 1 to {@code count} have become. */
  private ScriptedCall batchOf(int count, IntConsumer kind) {
    ScriptedCall first = oneInFlight(kind);
    kind.accept(count);
    return after(first);
  }

  private ScriptedCall after(ScriptedCall first) {
    fixture.advanceMillis(2);
    assertThat(fixture.node.calls).isEmpty();
    ClientFixture.answer(first);
    return next();
  }

  private static List<Bytes> keys(ScriptedCall call) {
    return call.request instanceof Request.WriteAll all
        ? all.writes().stream().map(Request::key).toList()
        : call.request.keys();
  }

  private List<List<Bytes>> sentKeys() {
    fixture.advanceMillis(2);
    return fixture.node.calls.stream().map(BatcherTest::keys).toList();
  }

  @Test
  void idleClientSendsAtOnce() {
    assertThat(oneInFlight(this::gets).request).isInstanceOf(Request.Get.class);
    puts(1);
    assertThat(next().request)
        .as("a write does not wait for a get")
        .isInstanceOf(Request.Put.class);
  }

  @Test
  void waitingGetsAreOneReadAndEachGetsItsOwnEntry() {
    ScriptedCall first = oneInFlight(this::gets);
    gets(2);
    calls.add(fixture.keyspace().get(key(2)));
    ScriptedCall batch = after(first);
    assertThat(keys(batch)).containsExactly(key(1), key(2), key(2));
    Entry entry = new Entry(key(2), VALUE, new Version(3, 0));
    batch.answer(new Response.Entries(List.of(entry)));
    assertThat(calls.stream().skip(1).<Object>map(call -> call.getNow(null)))
        .containsExactly(Optional.empty(), Optional.of(entry), Optional.of(entry));
  }

  @Test
  void getsOfDifferentConsistenciesOrKeyspacesAreNotCombined() {
    ScriptedCall first = oneInFlight(this::gets);
    gets(1);
    calls.add(fixture.keyspace().get(KEY, ReadOptions.of(Consistency.EVENTUAL)));
    assertThat(next().request.consistency()).isEqualTo(Consistency.EVENTUAL);
    calls.add(fixture.client().keyspace("other").async().get(KEY));
    assertThat(next().request.keyspace()).isEqualTo("other");
    assertThat(keys(after(first))).containsExactly(key(1));
  }

  @Test
  void waitingWritesShareOneSequenceNumberAndKeepTheirOwnResults() {
    ScriptedCall first = oneInFlight(this::puts);
    puts(1);
    calls.add(fixture.keyspace().delete(key(2)));
    calls.add(fixture.keyspace().delete(key(3)));
    puts(2);
    ScriptedCall batch = after(first);
    assertThat(batch.context.sequence()).isEqualTo(first.context.sequence() + 1);
    Response forbidden = new Response.Failed(ErrorCode.FORBIDDEN, Outcome.NOT_APPLIED, "no");
    batch.answer(
        new Response.Many(
            List.of(
                WRITTEN, new Response.Counted(1), new Response.Counted(0), forbidden, LEFT_OUT)));
    assertThat(calls.subList(1, 4).stream().<Object>map(call -> call.getNow(null)))
        .containsExactly(new Version(1, 0), true, false);
    assertFailed(calls.get(4), ErrorCode.FORBIDDEN, Outcome.NOT_APPLIED);

    ScriptedCall alone = next();
    assertThat(alone.request).isEqualTo(new Request.Put("users", key(5), VALUE, PutOptions.ALWAYS));
    assertThat(alone.context.sequence()).isEqualTo(batch.context.sequence() + 1);
    alone.answer(WRITTEN);
    assertAnswered(calls.get(5));
  }

  @Test
  void conditionalAndLargeWritesDoNotWait() {
    oneInFlight(this::puts);
    calls.add(fixture.keyspace().putIfAbsent(key(1), VALUE));
    calls.add(fixture.keyspace().put(key(2), UnsafeBytes.wrap(new byte[300 << 10])));
    assertThat(sentKeys()).containsExactly(List.of(key(1)), List.of(key(2)));
  }

  @Test
  void secondWriteOfAKeyFollowsTheBatchOfTheFirst() {
    ScriptedCall first = oneInFlight(this::puts);
    puts(2);
    calls.add(fixture.keyspace().delete(key(1)));
    calls.add(fixture.keyspace().put(key(2), VALUE));
    puts(1);
    fixture.advanceMillis(2);
    first.answer(WRITTEN);
    assertThat(sentKeys()).containsExactly(List.of(key(1), key(2), key(5)));
    fixture.node.take().answer(new Response.Many(List.of(WRITTEN, WRITTEN, WRITTEN)));
    ScriptedCall delete = next();
    assertThat(delete.request).isEqualTo(new Request.Delete("users", key(1), DeleteOptions.ALWAYS));
    assertThat(keys(after(delete))).containsExactly(key(2));
  }

  @Test
  void noKindOfWritePassesAWaitingWriteOfItsKey() {
    ScriptedCall first = oneInFlight(this::puts);
    puts(1);
    AsyncKeyspace keyspace = fixture.keyspace();
    calls.add(keyspace.increment(key(1), 1));
    calls.add(keyspace.batch(Batch.builder().put(key(1), VALUE).put(key(2), VALUE).build()));
    calls.add(keyspace.put(key(2), UnsafeBytes.wrap(new byte[300 << 10])));
    calls.add(keyspace.deleteRange(KeyRange.all()));
    calls.add(keyspace.delete(key(3)));
    assertThat(sentKeys()).isEmpty();

    first.answer(WRITTEN);
    fixture.advanceMillis(2);
    assertThat(fixture.node.calls)
        .extracting(call -> call.request.getClass().getSimpleName())
        .containsExactly("Put", "Update", "Batch", "Put", "DeleteRange", "Delete");
  }

  @Test
  void writeWaitsForTheResponseToABatchWithAnEarlierWriteOfItsThread() {
    ScriptedCall batch = batchOf(2, this::puts);
    calls.add(fixture.keyspace().increment(key(1), 1));
    CompletableFuture<?> hurried = fixture.withTimeout(Duration.ofMillis(100)).delete(key(2));
    fixture.advanceMillis(100);
    assertFailed(hurried, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(sentKeys()).isEmpty();

    batch.answer(new Response.Many(List.of(LEFT_OUT, WRITTEN)));
    assertThat(next().request).isInstanceOf(Request.Put.class);
    assertThat(next().request).isInstanceOf(Request.Update.class);
    assertThat(sentKeys()).isEmpty();
  }

  @Test
  void writeKeepsItsThreadWhileItWaitsForASlot() throws InterruptedException {
    fixture.builder.bulkhead(new BulkheadOptions(3, 10));
    ScriptedCall first = oneInFlight(this::puts);
    puts(2);
    calls.add(fixture.keyspace().increment(key(1), 1));
    fixture.advanceMillis(2);
    onAnotherThread(() -> first.answer(WRITTEN));
    ScriptedCall batch = next();
    assertThat(keys(batch)).containsExactly(key(1), key(2));
    assertThat(sentKeys()).isEmpty();

    batch.answer(new Response.Many(List.of(WRITTEN, WRITTEN)));
    assertThat(next().request).isInstanceOf(Request.Update.class);
  }

  @Test
  void writeOfAnotherThreadWaitsOnlyUntilTheBatchWithItsKeyIsSent() throws InterruptedException {
    ScriptedCall first = oneInFlight(this::puts);
    puts(2);
    onAnotherThread(() -> calls.add(fixture.keyspace().increment(key(1), 1)));
    assertThat(keys(after(first))).containsExactly(key(1), key(2));
    assertThat(next().request).isInstanceOf(Request.Update.class);

    onAnotherThread(() -> calls.add(fixture.keyspace().increment(key(2), 1)));
    assertThat(next().request.key()).isEqualTo(key(2));
  }

  private static void onAnotherThread(Runnable action) throws InterruptedException {
    Thread thread = new Thread(action);
    thread.start();
    thread.join();
  }

  @Test
  void longQueueOfWritesToOneKeyIsSentInOrder() {
    ScriptedCall first = oneInFlight(this::puts);
    List<Bytes> values = IntStream.range(0, 3_000).mapToObj(i -> Bytes.utf8("" + i)).toList();
    values.forEach(value -> calls.add(fixture.keyspace().put(key(1), value)));
    fixture.answerAllCalls();
    first.answer(WRITTEN);
    fixture.advanceMillis(1_000);

    calls.forEach(ClientFixture::assertAnswered);
    assertThat(
            fixture.node.calls.stream()
                .sorted(Comparator.comparingLong(call -> call.context.sequence())))
        .extracting(call -> ((Request.Put) call.request).value())
        .isEqualTo(values);
  }

  @Test
  void allWaitingCallsAreSentInBatchesWithinTheLimits() {
    fixture.builder.batching(new BatcherOptions(3, 1 << 10, 1, Duration.ZERO));
    ScriptedCall first = oneInFlight(this::puts);
    puts(6);
    calls.add(fixture.keyspace().put(key(7), UnsafeBytes.wrap(new byte[600])));
    calls.add(fixture.keyspace().put(key(8), UnsafeBytes.wrap(new byte[600])));
    fixture.advanceMillis(2);
    first.answer(WRITTEN);
    assertThat(sentKeys().stream().map(List::size)).containsExactly(3, 3, 1, 1);
  }

  @Test
  void batchInDoubtIsResentUnchangedAndEachCallCountsARetry() {
    ScriptedCall batch = batchOf(3, this::puts);
    batch.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.answerAllCalls();
    puts(1);
    fixture.advanceMillis(1_000);
    calls.forEach(ClientFixture::assertAnswered);
    assertThat(fixture.node.calls)
        .filteredOn(call -> call.request instanceof Request.WriteAll)
        .singleElement()
        .satisfies(again -> {
          assertThat(again.request).isEqualTo(batch.request);
          assertThat(again.context.sequence()).isEqualTo(batch.context.sequence());
        });
    assertThat(fixture.listener.count("retried PUT UNAVAILABLE")).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"TOO_LARGE", "NO_SPACE", "UNSUPPORTED", "FORBIDDEN", "SESSION_EXPIRED"})
  void batchThatFailsAfterAnAttemptInDoubtIsNeverFormedAnew(ErrorCode code) {
    batchOf(2, this::puts).fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(200);
    fixture.node.take().fail(code, Outcome.NOT_APPLIED);
    assertThat(sentKeys()).isEmpty();
    assertFailed(calls.get(1), code, Outcome.IN_DOUBT);
    assertFailed(calls.get(2), code, Outcome.IN_DOUBT);
  }

  @Test
  void writeOfABatchWhoseOwnResultIsInDoubtIsNotSentAgain() {
    Response inDoubt = new Response.Failed(ErrorCode.OVERLOADED, Outcome.IN_DOUBT, "no room");
    batchOf(2, this::puts).answer(new Response.Many(List.of(inDoubt, LEFT_OUT)));

    assertThat(sentKeys()).containsExactly(List.of(key(2)));
    assertThat(calls.get(1)).isCompletedExceptionally();
  }

  @Test
  void batchInDoubtIsNotResentWithoutSessions() {
    fixture.builder.sessions(false);
    batchOf(2, this::puts).fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(calls.get(2), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertThat(sentKeys()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rejectedBatchIsSentAsSingleCallsThatFailByThemselves(boolean isWrite) {
    batchOf(2, isWrite ? this::puts : this::gets).fail(ErrorCode.FORBIDDEN, Outcome.NOT_APPLIED);
    next().fail(ErrorCode.FORBIDDEN, Outcome.NOT_APPLIED);
    ClientFixture.answer(next());
    assertFailed(calls.get(1), ErrorCode.FORBIDDEN, Outcome.NOT_APPLIED);
    assertAnswered(calls.get(2));
  }

  @Test
  void batchGetsNoMoreAttemptsThanASingleCall() {
    fixture.builder.retry(RetryOptions.never());
    batchOf(2, this::gets).fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertFailed(calls.get(2), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertThat(sentKeys()).isEmpty();
  }

  @Test
  void largeValuesMakeTheBatchesOfGetsSmaller() {
    ScriptedCall first = oneInFlight(this::gets);
    gets(4);
    Bytes large = UnsafeBytes.wrap(new byte[100 << 10]);
    first.answer(new Response.Found(new Entry(key(0), large, new Version(1, 0))));
    assertThat(sentKeys().stream().map(List::size)).containsExactly(2, 2);
  }

  @Test
  void slowBatchOfGetsIsReplacedOnlyWhenHalfOfItsTimeHasPassed() {
    ScriptedCall batch = batchOf(2, this::gets);
    fixture.advanceMillis(4_900);
    assertThat(sentKeys()).isEmpty();

    fixture.advanceMillis(200);
    assertThat(batch.cancelled).isTrue();
    assertThat(sentKeys()).containsExactly(List.of(key(1)), List.of(key(2)));
    ClientFixture.answer(fixture.node.calls.get(1));
    assertThat(calls.get(1)).isNotDone();
    assertAnswered(calls.get(2));
  }

  @Test
  void stalledWriteDoesNotHoldUpLaterCallsAndIsNotRepeated() {
    batchOf(2, this::puts);
    puts(2);
    fixture.advanceMillis(500);
    assertThat(sentKeys()).containsExactly(List.of(key(3), key(4)));
  }

  @Test
  void callAfterABatchDoesNotWaitForItsContinuations() {
    AsyncKeyspace async = fixture.client().keyspace("users").async();
    ScriptedCall first = oneInFlight(this::gets);
    List<Integer> sentBefore = new ArrayList<>();
    calls.add(
        async
            .get(key(1))
            .thenRun(() -> {
              gets(1);
              fixture.advanceMillis(2);
              sentBefore.add(fixture.node.calls.size());
            }));
    calls.add(async.get(key(2)));

    ClientFixture.answer(after(first));
    fixture.advanceMillis(2);
    assertThat(sentBefore).containsExactly(1);
  }

  @Test
  void cancellingOneCallDoesNotAffectTheOthers() {
    ScriptedCall first = oneInFlight(this::puts);
    puts(3);
    ((CallFuture<?>) calls.get(1)).abort();
    assertFailed(calls.get(1), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    ScriptedCall batch = after(first);
    assertThat(keys(batch)).containsExactly(key(2), key(3));
    ((CallFuture<?>) calls.get(2)).abort();
    assertFailed(calls.get(2), ErrorCode.CANCELLED, Outcome.IN_DOUBT);
    assertThat(batch.cancelled).isFalse();
    batch.answer(new Response.Many(List.of(LEFT_OUT, WRITTEN)));
    assertAnswered(calls.get(3));
    assertThat(sentKeys()).as("a cancelled call is not sent again").isEmpty();
  }

  @Test
  void cancellingAllCallsCancelsTheirRequest() {
    ScriptedCall batch = batchOf(2, this::gets);
    calls.forEach(call -> ((CallFuture<?>) call).abort());
    assertThat(batch.cancelled).isTrue();
    assertFailed(calls.get(1), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    assertFailed(calls.get(2), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    assertThat(sentKeys()).isEmpty();
  }

  @Test
  void eachCallKeepsItsOwnDeadline() {
    oneInFlight(this::puts);
    puts(2);
    for (int millis : new int[] {8, 100, 200}) {
      calls.add(fixture.withTimeout(Duration.ofMillis(millis)).put(key(calls.size()), VALUE));
    }
    fixture.advanceMillis(7);
    assertThat(calls).noneMatch(CompletableFuture::isDone);
    fixture.advanceMillis(1);
    assertFailed(calls.get(3), ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    fixture.advanceMillis(92);
    assertThat(calls).filteredOn(CompletableFuture::isDone).isEqualTo(calls.subList(3, 5));
    fixture.advanceMillis(100);
    assertThat(calls).filteredOn(CompletableFuture::isDone).isEqualTo(calls.subList(3, 6));
    assertThat(sentKeys()).contains(List.of(key(1), key(2)));
  }

  @Test
  void callsWithinTheLingerTimeAreSentAsOneBatch() {
    fixture.builder.batching(BatcherOptions.defaults().linger(Duration.ofMillis(5)));
    gets(1);
    fixture.advanceMillis(10);
    ClientFixture.answer(fixture.node.take());
    gets(1);
    fixture.advanceMillis(3);
    gets(2);
    assertThat(fixture.node.calls).isEmpty();
    fixture.advanceMillis(2);
    assertThat(sentKeys()).containsExactly(List.of(key(1), key(2), key(3)));
  }

  @Test
  void responseWithTooFewResultsFailsEveryCall() {
    batchOf(2, this::puts).answer(new Response.Many(List.of(WRITTEN)));
    assertFailed(calls.get(1), ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    assertFailed(calls.get(2), ErrorCode.INTERNAL, Outcome.IN_DOUBT);
  }

  @Test
  void writesOfARefusedBatchAreSentSingly() {
    batchOf(2, this::puts).fail(ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    assertThat(sentKeys()).containsExactly(List.of(key(1)), List.of(key(2)));
  }

  @Test
  void transportThatPredatesWriteAllNeverGetsIt() {
    fixture.transport.carriesWriteAll = false;
    oneInFlight(this::puts);
    puts(2);
    assertThat(sentKeys()).containsExactly(List.of(key(1)), List.of(key(2)));
  }

  /** Returns the number of requests that a burst of gets to one shard becomes. */
  private int requestsOf(ClusterFixture cluster, int gets) {
    cluster.clearCalls();
    for (int i = 0; i < gets; i++) {
      calls.add(cluster.keyspace().get(cluster.key(1)));
    }
    cluster.advanceMillis(10);
    calls.forEach(ClientFixture::assertAnswered);
    return cluster.node("n1").calls.size();
  }

  @Test
  void clusterIsBatchedOnlyWhileCallsCrowdAShard() {
    ClusterFixture cluster = new ClusterFixture().started();

    assertThat(requestsOf(cluster, 64)).isEqualTo(64);
    assertThat(requestsOf(cluster, 200)).isEqualTo(65);
    assertThat(requestsOf(cluster, 200)).as("while the crowd lasts").isEqualTo(2);
    cluster.advanceMillis(200);
    assertThat(requestsOf(cluster, 10)).isEqualTo(10);
  }

  @Test
  void optionsReplaceTheAutomaticBatching() {
    ClusterFixture never = new ClusterFixture();
    never.builder.batching(BatcherOptions.never());
    ClusterFixture always = new ClusterFixture();
    always.builder.batching(BatcherOptions.defaults().sends(3));

    assertThat(requestsOf(never.started(), 200)).isEqualTo(200);
    assertThat(requestsOf(always.started(), 10)).isEqualTo(4);
  }

  @Test
  void standaloneNodeIsNotBatchedByDefault() {
    ClientFixture plain = new ClientFixture();
    for (int round = 1; round <= 2; round++) {
      for (int i = 0; i < 100; i++) {
        ClientFixture.ignore(plain.keyspace().get(KEY));
      }
      plain.advanceMillis(10);
      assertThat(plain.node.calls).hasSize(100 * round);
    }
  }
}
