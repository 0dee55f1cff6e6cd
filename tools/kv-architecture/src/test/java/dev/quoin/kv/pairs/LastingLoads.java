package dev.quoin.kv.pairs;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.OrdinaryTenant.KEYSPACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.simulation.scenario.Caller;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The loads that continue through all events. Each has a client of its own, like another service.
 */
final class LastingLoads {
  /** The keyspace that is always at its quota. */
  static final String FULL_KEYSPACE = "neighbor";

  private static final Bytes COUNTER = utf8("Lasting/counter");

  private LastingLoads() {}

  private static void despiteNoSpace(Runnable write) {
    try {
      write.run();
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
    }
  }

  /**
   * Adds entries under ascending keys, and keeps the latest, so that the store's size is steady.
   */
  static final class Appends implements Caller {
    private static final int KEPT = 24;

    /** With pauses of 20 ms on average, this is more than the lowest rate of a backup. */
    private static final Bytes LARGE = Bytes.copyOf(new byte[48 << 10]);

    private final OrdinaryTenant tenant;
    private final Keyspace keyspace;
    private final String prefix;
    private long next;

    private Appends(OrdinaryTenant tenant, String prefix) {
      this.tenant = tenant;
      this.keyspace = tenant.newKv().keyspace(KEYSPACE);
      this.prefix = prefix;
    }

    static Appends inTheMiddle(OrdinaryTenant tenant) {
      return new Appends(tenant, "Lasting/{journal}");
    }

    static Appends atTheEnd(OrdinaryTenant tenant) {
      return new Appends(tenant, "~{journal}");
    }

    private Bytes key(long number) {
      return utf8(prefix + (1_000_000_000 + number));
    }

    @Override
    public void round(String id) {
      keyspace.put(key(next), tenant.outrunsBackups() ? LARGE : utf8(id));
      keyspace.delete(key(next++ - KEPT));
    }

    @Override
    public int maxPauseMillis() {
      return tenant.outrunsBackups() ? 40 : 600;
    }
  }

  static final class BusyCounter implements Caller {
    private final Keyspace keyspace;

    BusyCounter(OrdinaryTenant tenant) {
      this.keyspace = tenant.newKv().keyspace(KEYSPACE);
    }

    @Override
    public void round(String id) {
      assertThat(keyspace.increment(COUNTER, 1)).isPositive();
    }

    @Override
    public int maxPauseMillis() {
      return 200;
    }
  }

  /** Reads the counter that another client keeps changing, in each way that shows its value. */
  static final class CounterReader implements Caller {
    private final Kv kv;
    private final Keyspace keyspace;

    CounterReader(OrdinaryTenant tenant) {
      this.kv = tenant.newKv();
      this.keyspace = kv.keyspace(KEYSPACE);
    }

    @Override
    public void round(String id) {
      List<Optional<Entry>> seen = new ArrayList<>();
      try (Watch watch = keyspace.watch(KeyRange.single(COUNTER))) {
        // The counter stands still only while its store is full or its keyspace absent.
        var _ = watch.next(Duration.ofMillis(300));
        seen.add(keyspace.get(COUNTER));
      }
      seen.add(keyspace.scan(Scan.prefix(COUNTER)).entries().stream().findFirst());
      seen.add(kv.transact(tx -> tx.get(KEYSPACE, COUNTER)));
      seen.add(kv.read(Set.of(KEYSPACE), view -> view.get(KEYSPACE, COUNTER)));
      assertThat(seen.stream().map(KeyCallers.OfKeys::number).toList()).isSorted();

      // Both results are checked at the commit, and no increment can change them.
      kv.inTransaction(tx -> {
        assertThat(tx.tryDecrement(KEYSPACE, COUNTER, Long.MAX_VALUE)).isFalse();
        tx.increment(KEYSPACE, COUNTER, 1);
        assertThat(tx.tryDecrement(KEYSPACE, COUNTER, 1)).isTrue();
      });
    }

    @Override
    public boolean usesSnapshots() {
      return true;
    }
  }

  /** Keeps trying to write to a keyspace at its quota, which it can always read. */
  static final class FullNeighbor implements Caller {
    private final Keyspace keyspace;

    FullNeighbor(OrdinaryTenant tenant) {
      tenant.createFullKeyspace(FULL_KEYSPACE);
      this.keyspace = tenant.newKv().keyspace(FULL_KEYSPACE);
    }

    @Override
    public void round(String id) {
      despiteNoSpace(() -> keyspace.put(utf8("more"), utf8(id)));
      assertThat(keyspace.get(utf8("first"))).isPresent();
    }

    @Override
    public void read() {
      round("a write to another keyspace");
    }
  }

  /**
   * Removes documents with {@code getAndDelete}, about three times as fast as its continuations
   * take them. The excess must fail without removing anything, and the rest must return its
   * document.
   */
  static final class Overload implements Caller {
    private static final String SPOOL = "spool";
    private static final Bytes DOCUMENT = Bytes.copyOf(new byte[4 << 10]);
    private static final int RESULTS_PER_TURN = 4;
    private static final Duration TURN = Duration.ofSeconds(3);
    private static final int TURNS_PER_TIMEOUT = 4;

    private record Removal(Bytes key, long beganNanos, CompletableFuture<Optional<Entry>> result) {}

    private final OrdinaryTenant tenant;
    private final Keyspace producer;
    private final AsyncKeyspace consumer;
    private final List<Removal> pending = new ArrayList<>();

    /** The documents whose removal has failed, so that they must still be there. */
    private final Deque<Bytes> stored = new ArrayDeque<>();

    private long lastSuccessNanos;
    private long lastExcessNanos;

    Overload(OrdinaryTenant tenant) {
      this.tenant = tenant;
      this.producer = tenant.newKv().keyspace(SPOOL);
      this.consumer =
          tenant
              .newSlowKv(TURN, (long) RESULTS_PER_TURN * DOCUMENT.length())
              .keyspace(SPOOL)
              .async();
      this.lastSuccessNanos = tenant.nanos();
      this.lastExcessNanos = lastSuccessNanos;
    }

    @Override
    public void round(String id) {
      pending.removeIf(this::hasEnded);
      long now = tenant.nanos();
      long longAgo = now - Duration.ofMinutes(2).toNanos();
      assertThat(lastSuccessNanos).as("when a removal last succeeded").isGreaterThan(longAgo);
      assertThat(lastExcessNanos).as("when a removal was last too many").isGreaterThan(longAgo);
      Bytes key = stored.isEmpty() ? utf8(id) : stored.remove();
      if (key.equals(utf8(id))) {
        producer.put(key, DOCUMENT);
      }
      pending.add(new Removal(key, now, consumer.withTimeout(timeout()).getAndDelete(key)));
    }

    /** Ends within a round trip after a turn, which is the worst time for a write to be sent. */
    private Duration timeout() {
      long now = tenant.nanos();
      long withinTwoMillis = now % Duration.ofMillis(2).toNanos();
      return TURN.multipliedBy(TURNS_PER_TIMEOUT)
          .minusNanos(now % TURN.toNanos() - withinTwoMillis);
    }

    private boolean hasEnded(Removal removal) {
      if (!removal.result.isDone()) {
        return false;
      }
      Throwable failure = removal.result.handle((found, thrown) -> thrown).join();
      if (failure == null) {
        assertThat(removal.result.join().map(Entry::value))
            .as("%s", removal.key)
            .contains(DOCUMENT);
        lastSuccessNanos = tenant.nanos();
      } else if (failure instanceof KvException e && e.outcome() == Outcome.NOT_APPLIED) {
        stored.add(removal.key);
        lastExcessNanos = tenant.nanos();
      } else if (!tenant.wasDisturbedSince(removal.beganNanos)) {
        throw new AssertionError("a healthy cluster has left a removal in doubt: " + failure);
      }
      return true;
    }

    @Override
    public void read() {
      despiteNoSpace(() -> round("read-" + tenant.nanos()));
    }

    @Override
    public int maxPauseMillis() {
      return 500;
    }
  }
}
