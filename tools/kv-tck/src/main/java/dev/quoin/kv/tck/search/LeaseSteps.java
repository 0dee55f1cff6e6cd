package dev.quoin.kv.tck.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Election;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Generates the calls on leases. They never wait for a lock, because a program has one thread. */
final class LeaseSteps {
  /** So long that only closing a lease ends it. */
  private static final Duration TIME = Duration.ofDays(30);

  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final int PERMITS = 2;

  private final Inputs inputs;
  private final int number;

  /** Chooses the lease of one step. */
  LeaseSteps(Inputs inputs) {
    this.inputs = inputs;
    this.number = inputs.below(2);
  }

  private Lease lease(Run run) {
    return run.holdings.leases.computeIfAbsent(number, first -> run.kv().lease(TIME));
  }

  private Step step(String text, Consumer<Run> action) {
    return new Step("lease" + number + "." + text, action);
  }

  Step put() {
    Id id = inputs.id();
    Bytes value = inputs.value();
    return step(
        Step.call("put", id, value), run -> put(run, lease(run), id, value, Long.MAX_VALUE));
  }

  static void put(Run run, Lease lease, Id id, Bytes value, long endMillis) {
    run.check(
        draft -> {
          draft.put(id, value, new Stored.End(endMillis, lease));
          return Expected.DONE;
        },
        () -> {
          lease.put(id.keyspace(), id.key(), value);
          return Expected.DONE;
        });
  }

  Step close() {
    return step("close()", run -> close(run, number));
  }

  static void close(Run run, int number) {
    Lease lease = run.holdings.leases.remove(number);
    if (lease == null) {
      return;
    }
    run.holdings.held.removeIf(held -> held.lease().equals(lease));
    run.check(
        draft -> {
          run.model.entries.values().stream()
              .filter(stored -> lease.equals(stored.end().lease()))
              .forEach(stored -> draft.delete(stored.id()));
          return List.of(true, false);
        },
        () -> {
          boolean wasValid = lease.isValid();
          lease.close();
          return List.of(wasValid, lease.isValid());
        });
  }

  Step acquire() {
    return switch (inputs.below(5)) {
      case 0 -> tryAcquire("lock", 1, lease -> lease.lock("lock").tryLock());
      case 1 ->
          tryAcquire(
              "semaphore", PERMITS, lease -> lease.semaphore("semaphore", PERMITS).tryAcquire());
      case 2 -> acquireIfFree("lock", 1, lease -> lease.lock("lock").lock(WAIT));
      case 3 ->
          acquireIfFree(
              "semaphore", PERMITS, lease -> lease.semaphore("semaphore", PERMITS).acquire(WAIT));
      default ->
          acquireIfFree("election", 1, lease -> lease.election("election").campaign("me", WAIT));
    };
  }

  private Step acquireIfFree(String name, int permits, Function<Lease, Hold> acquire) {
    Step step = tryAcquire(name, permits, acquire.andThen(Optional::of));
    return step(
        name + ": acquire, if it is free",
        run -> {
          if (run.holdings.of(name).size() < permits) {
            step.action().accept(run);
          }
        });
  }

  private Step tryAcquire(String name, int permits, Function<Lease, Optional<Hold>> acquire) {
    return step(
        name + ": try to acquire",
        run -> {
          Holdings holdings = run.holdings;
          Optional<Hold> hold = acquire.apply(lease(run));
          assertThat(hold.isPresent()).as("acquired").isEqualTo(holdings.of(name).size() < permits);
          if (hold.isPresent()) {
            long token = hold.get().token();
            assertThat(token)
                .as("fencing token")
                .isGreaterThan(holdings.tokens.getOrDefault(name, Long.MIN_VALUE));
            holdings.tokens.put(name, token);
            holdings.held.add(new Holdings.Held(name, lease(run), hold.get()));
          }
        });
  }

  Step release() {
    return step(
        "release the oldest hold",
        run -> {
          Lease lease = lease(run);
          for (Holdings.Held held : run.holdings.held) {
            if (held.lease().equals(lease)) {
              assertThat(held.hold().isValid()).as("valid before the release").isTrue();
              held.hold().close();
              assertThat(held.hold().isValid()).as("valid after the release").isFalse();
              run.holdings.held.remove(held);
              return;
            }
          }
        });
  }

  Step leader() {
    return step(
        "election.leader()",
        run ->
            run.check(
                draft ->
                    run.holdings.of("election").stream()
                        .map(held -> new Election.Leader("me", held.hold().token()))
                        .toList(),
                () -> lease(run).election("election").leader()));
  }
}
