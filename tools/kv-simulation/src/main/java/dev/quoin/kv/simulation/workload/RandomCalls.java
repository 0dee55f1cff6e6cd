package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.tck.history.Operation.Call;
import dev.quoin.kv.tck.history.Operation.Fate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that makes random calls on a few keys, one at a time, until {@link #end} is called. It
 * reports each call and its result. It needs no thread, because each call schedules the next when
 * it completes.
 */
public final class RandomCalls {
  /**
   * The environment of the client.
   *
   * @param scheduler schedules the next call after a pause
   * @param ticks a logical clock that returns increasing timestamps for calls and responses
   * @param told receives each completed call, for a {@link dev.quoin.kv.tck.history.History}
   * @param defects receives failures that indicate a bug
   */
  public record Surroundings(
      Scheduler scheduler,
      LongSupplier ticks,
      Consumer<Operation> told,
      Consumer<Throwable> defects) {}

  private static final int MAX_PAUSE_NANOS = 6_000_000;
  private static final int MAX_STRONG_PAUSE_NANOS = 20_000_000;

  private final String name;
  private final AsyncKeyspace keyspace;
  private final List<Bytes> keys;
  private final Surroundings around;
  private final SplittableRandom random;

  /** The last version of each key that this client has seen. */
  private final Map<Bytes, Version> versions = new HashMap<>();

  private volatile int calls;
  private volatile int failures;
  private volatile boolean isStrong;
  private volatile boolean ending;
  private volatile boolean ended;

  /**
   * Creates a client. Call {@link #next} to start it.
   *
   * @param name the session name, which must be unique among the clients of these keys
   * @param keys the keys to read and write; all their writers must report to the same history
   */
  public RandomCalls(
      String name,
      AsyncKeyspace keyspace,
      List<Bytes> keys,
      SplittableRandom random,
      Surroundings around) {
    this.name = name;
    this.keyspace = keyspace;
    this.keys = List.copyOf(keys);
    this.random = random;
    this.around = around;
  }

  /**
   * Adapts the calls to an eventual pool: unconditional STRONG writes and QUORUM reads, which are
   * linearizable there, and LOCAL reads in place of the weaker levels. Returns this client.
   */
  public RandomCalls strongly() {
    isStrong = true;
    return this;
  }

  /** Returns how many calls were made. */
  public int calls() {
    return calls;
  }

  /** Returns how many calls have failed, not counting failed conditions. */
  public int failures() {
    return failures;
  }

  /** Asks the client to stop after the call in flight. */
  public void end() {
    ending = true;
  }

  /** Returns whether the client has stopped. */
  public boolean hasEnded() {
    return ended;
  }

  /** Makes the next call. Call this once to start the client; it schedules further calls itself. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one call at a time
  public void next() {
    if (ending) {
      ended = true;
      return;
    }
    calls++;
    Bytes key = keys.get(random.nextInt(keys.size()));
    int choice = random.nextInt(20);
    if (choice < 6) {
      read(key, Consistency.LINEARIZABLE);
    } else if (choice < 8) {
      read(key, Consistency.SEQUENTIAL);
    } else if (choice < 9) {
      read(key, Consistency.EVENTUAL);
    } else if (choice < 11) {
      delete(key);
    } else {
      put(key, !isStrong && choice < 13, !isStrong && choice < 17);
    }
  }

  private void scheduleNext() {
    int longest = isStrong ? MAX_STRONG_PAUSE_NANOS : MAX_PAUSE_NANOS;
    var _ = around.scheduler().schedule(this::next, Duration.ofNanos(random.nextInt(longest)));
  }

  private void learn(Bytes key, @Nullable Version version) {
    if (version != null) {
      versions.put(key, version);
    }
  }

  private void read(Bytes key, Consistency consistency) {
    long began = around.ticks().getAsLong();
    Consistency asked =
        !isStrong
            ? consistency
            : consistency == Consistency.LINEARIZABLE ? Consistency.QUORUM : Consistency.LOCAL;
    var _ =
        keyspace
            .get(key, ReadOptions.of(asked))
            .whenComplete((found, failure) -> {
              if (failure == null) {
                learn(key, found.map(entry -> entry.version()).orElse(null));
                long end = around.ticks().getAsLong();
                Consistency given = asked == Consistency.LOCAL ? Consistency.EVENTUAL : consistency;
                Call read = new Operation.Read(given, found.orElse(null));
                around.told().accept(new Operation(name, key, began, end, read));
              } else {
                fate(failure);
              }
              scheduleNext();
            });
  }

  private void put(Bytes key, boolean ifAbsent, boolean ifVersion) {
    Bytes value = Bytes.utf8(name + "-" + calls);
    Version known = versions.get(key);
    PutOptions options =
        ifAbsent
            ? PutOptions.ifAbsent()
            : ifVersion && known != null ? PutOptions.ifVersion(known) : PutOptions.ALWAYS;
    PutOptions sent = isStrong ? options.acknowledged(Acknowledgement.STRONG) : options;
    write(
        key,
        () -> keyspace.put(key, value, sent),
        (fate, version) -> {
          learn(key, version);
          return new Operation.Put(value, options, fate, version);
        });
  }

  private void delete(Bytes key) {
    DeleteOptions sent =
        isStrong ? DeleteOptions.ALWAYS.acknowledged(Acknowledgement.STRONG) : DeleteOptions.ALWAYS;
    // In an eventual pool, only one replica reports whether the entry existed, so ignore it.
    write(
        key,
        () -> keyspace.delete(key, sent),
        (fate, existed) ->
            new Operation.Delete(DeleteOptions.ALWAYS, fate, isStrong ? null : existed));
  }

  private <T> void write(
      Bytes key, Supplier<CompletableFuture<T>> write, BiFunction<Fate, @Nullable T, Call> call) {
    long began = around.ticks().getAsLong();
    var _ =
        write
            .get()
            .whenComplete((value, failure) -> {
              Fate fate = failure == null ? Fate.DONE : fate(failure);
              long end = fate == Fate.IN_DOUBT ? Operation.NEVER : around.ticks().getAsLong();
              around.told().accept(new Operation(name, key, began, end, call.apply(fate, value)));
              scheduleNext();
            });
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one call at a time
  private Fate fate(Throwable failure) {
    if (!(failure instanceof KvException known) || known.code() == ErrorCode.INTERNAL) {
      around.defects().accept(failure);
      return Fate.IN_DOUBT;
    }
    if (known.code() == ErrorCode.CONDITION_FAILED) {
      return Fate.REFUSED;
    }
    failures++;
    return known.outcome() == Outcome.NOT_APPLIED ? Fate.NOT_APPLIED : Fate.IN_DOUBT;
  }
}
