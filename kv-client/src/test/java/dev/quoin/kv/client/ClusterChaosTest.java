package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/**
 * Counters in a cluster whose nodes die and come back, whose leaders change, and which loses
 * requests and answers: no increment is lost or happens twice, and a sequential read never goes
 * back behind what the client has seen.
 */
class ClusterChaosTest {
  private static final int ROUNDS = Seeds.rounds(100);
  private static final int COUNTERS = 12;
  private static final int INCREMENTS = 25;
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);

  private SplittableRandom random = new SplittableRandom();
  private ClusterFixture world = new ClusterFixture();
  private Map<Long, FakeGroup> groups = new TreeMap<>();
  private boolean calm;

  /** One who increments a counter of his own, and looks at it in between. */
  private final class Counter {
    final AsyncKeyspace keyspace = world.keyspace().withTimeout(Duration.ofMinutes(10));
    final Bytes key;
    final CompletableFuture<Boolean> end = new CompletableFuture<>();
    int value;

    Counter(int number) {
      this.key = Bytes.utf8("counter-" + number);
    }

    void increment(Optional<Entry> found) {
      if (valueOf(found) != value) {
        end.completeExceptionally(
            new AssertionError(key + ": " + found + " (expected: " + value + ")"));
      } else if (value == INCREMENTS) {
        end.complete(true);
      } else {
        Bytes next = Bytes.utf8(Integer.toString(value + 1));
        CompletableFuture<Optional<Version>> write =
            found.isEmpty()
                ? keyspace.putIfAbsent(key, next)
                : keyspace.compareAndSet(key, found.get().version(), next);
        then(write, this::written);
      }
    }

    private void written(Optional<Version> version) {
      assertThat(version).as("nobody else writes %s", key).isPresent();
      value++;
      boolean sequential = random.nextBoolean();
      then(sequential ? keyspace.get(key, SEQUENTIAL) : keyspace.get(key), this::increment);
    }

    private <T> void then(CompletableFuture<T> call, java.util.function.Consumer<T> next) {
      CompletableFuture<?> unused =
          call.thenAccept(next)
              .exceptionally(
                  failure -> {
                    end.completeExceptionally(failure);
                    return null;
                  });
    }
  }

  private static int valueOf(Optional<Entry> entry) {
    return entry.map(it -> Integer.parseInt(it.value().toUtf8())).orElse(0);
  }

  private void misbehave(String name, ScriptedCall call) {
    switch (calm ? 9 : random.nextInt(20)) {
      case 0 -> {} // the request is lost
      case 1 -> carryOut(name, call.context, call.request); // the answer is lost
      case 2 -> {
        carryOut(name, call.context, call.request);
        world.node(name).breakConnections();
      }
      case 3 -> call.fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
      case 4 ->
          world.time.schedule(
              () -> answer(name, call), Duration.ofMillis(random.nextInt(1, 1_000)));
      default -> answer(name, call);
    }
  }

  private void answer(String name, ScriptedCall call) {
    Response answer = carryOut(name, call.context, call.request);
    if (answer instanceof Response.Failed failed) {
      call.fail(failed.toException());
    } else {
      call.answer(answer);
    }
  }

  private Response carryOut(String name, RequestContext context, Request request) {
    if (request instanceof Request.OpenSession) {
      groups.values().forEach(group -> group.lead(context, request));
      return Response.Done.INSTANCE;
    }
    return request instanceof Request.Many many
        ? together(name, context, many)
        : one(name, context, request);
  }

  private Response together(String name, RequestContext context, Request.Many many) {
    List<Response> answers = new ArrayList<>();
    ReadToken seen = ReadToken.NOTHING;
    long sequence = context.sequence();
    for (Request part : many.requests()) {
      RequestContext its =
          part.isWrite()
              ? context.withSession(context.session(), sequence++, context.acknowledged())
              : context;
      Response answer = one(name, its, part);
      if (answer instanceof Response.Seen with) {
        seen = seen.merge(ReadToken.decode(with.token()));
        answer = with.response();
      }
      answers.add(answer);
    }
    Response all = new Response.Many(answers);
    return context.readToken() == null ? all : new Response.Seen(all, seen.encode());
  }

  private Response one(String name, RequestContext context, Request request) {
    Bytes key = request instanceof Request.Put put ? put.key() : ((Request.Get) request).key();
    long number = world.groupOf(key);
    FakeGroup group = groups.get(number);
    String leader = world.leaders.get(number);
    if (request instanceof Request.Get get && get.options().equals(SEQUENTIAL)) {
      return group.attach(context, get, random);
    } else if (context.mapEpoch() > 0 && !name.equals(leader)) {
      return new Response.Moved(number, leader, world.epoch);
    }
    return leader == null
        ? new Response.Failed(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "nobody leads")
        : group.lead(context, request);
  }

  /** Something happens to the cluster, and after a while something else. */
  private void happen() {
    if (calm) {
      return;
    }
    String name = world.members.get(random.nextInt(world.members.size()));
    long group = random.nextLong(1, ClusterFixture.GROUPS + 1);
    switch (random.nextInt(4)) {
      case 0 -> restart(name);
      case 1 -> {
        world.epoch++;
        world.publish();
      }
      default -> {
        world.leaders.put(group, name);
        if (random.nextBoolean()) {
          world.publish();
        }
      }
    }
    world.time.schedule(this::happen, Duration.ofMillis(random.nextInt(50, 2_000)));
  }

  private void restart(String name) {
    world.node(name).die();
    world.leaders.values().removeIf(name::equals);
    world.time.schedule(
        () -> {
          world.node(name).comeBack();
          for (long group = 1; group <= ClusterFixture.GROUPS; group++) {
            world.leaders.putIfAbsent(
                group, world.members.get(random.nextInt(world.members.size())));
          }
          world.publish();
        },
        Duration.ofMillis(random.nextInt(200, 1_500)));
  }

  private void round(long seed, boolean batching) {
    random = new SplittableRandom(seed);
    world = new ClusterFixture();
    groups = new TreeMap<>();
    calm = false;
    for (long group = 1; group <= ClusterFixture.GROUPS; group++) {
      groups.put(group, new FakeGroup(group));
    }
    for (String name : world.members) {
      world.node(name).opensSessions = false;
      world.node(name).behaviour = call -> misbehave(name, call);
    }
    world.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(400)));
    if (batching) {
      world.builder.batching(BatcherOptions.defaults());
    }
    List<Counter> counters = new ArrayList<>();
    for (int i = 0; i < COUNTERS; i++) {
      counters.add(new Counter(i));
    }
    counters.forEach(counter -> counter.increment(Optional.empty()));
    happen();
    for (int i = 0; i < 600 && !counters.stream().allMatch(it -> it.end.isDone()); i++) {
      world.pass(1_000);
    }
    calm = true;
    world.pass(10_000);
    assertThat(counters).allSatisfy(counter -> assertThat(counter.end.join()).isTrue());
  }

  private void rounds(boolean batching) {
    Long given = Long.getLong("quoin.tck.seed");
    for (int i = 0; i < (given == null ? ROUNDS : 1); i++) {
      long seed = given == null ? ThreadLocalRandom.current().nextLong() : given;
      try {
        round(seed, batching);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("repeat with -Dquoin.tck.seed=" + seed, e);
      }
    }
  }

  @Test
  void noIncrementIsLostOrDoubledAndNoReadGoesBack() {
    rounds(false);
  }

  @Test
  void alsoWhenCallsTravelTogether() {
    rounds(true);
  }

  /** Writes of two sessions travelled together behind a read, as those of one. */
  @Test
  void whatOnceFailed() {
    round(-7306405726471634529L, true);
    round(3421008014222220891L, true);
    round(7848872660330290082L, true);
  }
}
