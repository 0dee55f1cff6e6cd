package dev.quoin.kv.tck.search;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One execution of a program on a stack, and on a model of it. */
public final class Run implements AutoCloseable {
  public final Stack stack;
  public final Model model;
  final Holdings holdings = new Holdings();

  /** The open watch of each keyspace. */
  final Map<String, WatchCheck> watches = new TreeMap<>();

  /** Judges the next call, if the clock advances during it. */
  @Nullable Race race;

  Run(Stack stack) {
    this.stack = stack;
    this.model = new Model(stack.clockToleranceMillis());
  }

  public Kv kv() {
    return stack.kv();
  }

  void execute(Step step) {
    synchronizeTime();
    step.action().accept(this);
    CapacitySteps.awaitEvictions(this);
  }

  /** Sets the model's time, after skipping any period in which it is uncertain what has expired. */
  void synchronizeTime() {
    synchronizeTime(model.toleranceMillis);
  }

  /** Like {@link #synchronizeTime()}, until no entry expires in the next {@code quietMillis}. */
  void synchronizeTime(long quietMillis) {
    long now = stack.nowMillis();
    long tolerance = model.toleranceMillis;
    for (long end :
        model.entries.values().stream().mapToLong(it -> it.end().millis()).sorted().toArray()) {
      if (end > now - tolerance && end < now + quietMillis) {
        stack.advance(Duration.ofMillis(end + tolerance - now));
        now = stack.nowMillis();
      }
    }
    model.advanceTo(now);
  }

  /** Makes one atomic call on the model and on the store, and compares the results or failures. */
  public void check(
      Function<ModelDraft, @Nullable Object> onModel,
      Supplier<? extends @Nullable Object> onStore) {
    Race pending = race;
    if (pending != null) {
      race = null;
      pending.check(this, onModel, outcome(onStore));
      return;
    }
    ModelDraft draft = model.begin();
    Object expected = outcome(() -> onModel.apply(draft));
    Object actual = outcome(onStore);
    if (!(expected instanceof Failure)) {
      model.commit(draft);
    }
    if (!Expected.matches(expected, actual)) {
      throw new AssertionError(
          "expected %s, but got %s".formatted(Step.show(expected), Step.show(actual)),
          actual instanceof Failure failure ? failure.exception : null);
    }
  }

  /** Returns the normalized result of a call, or its {@link Failure}. */
  static @Nullable Object outcome(Supplier<? extends @Nullable Object> call) {
    try {
      return Expected.normalize(call.get());
    } catch (KvException e) {
      return new Failure(e);
    }
  }

  /** A failed call. Failures are equal if their codes and outcomes are. */
  record Failure(KvException exception) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Failure that && toString().equals(that.toString());
    }

    @Override
    public int hashCode() {
      return toString().hashCode();
    }

    @Override
    public String toString() {
      return exception.code() + " (" + exception.outcome() + ")";
    }
  }

  /** Returns the current version of an entry, or one that it does not have. */
  Version version(Id id, boolean isCurrent) {
    Stored stored = model.entries.get(id);
    if (stored != null && stored.stamp().version() == null) {
      check(draft -> draft.get(id), () -> kv().keyspace(id.keyspace()).get(id.key()));
    }
    Version current = stored == null ? null : stored.stamp().version();
    NavigableSet<Version> known = model.versions(id);
    Version stale =
        current == null
            ? known.descendingSet().stream().findFirst().orElse(null)
            : known.lower(current);
    return isCurrent && current != null
        ? current
        : stale != null ? stale : new Version(1L << 60, 1);
  }

  /** Compares all entries and their expiration times with the model. */
  void checkContents() {
    for (String name : Stack.KEYSPACES) {
      synchronizeTime();
      Keyspace keyspace = kv().keyspace(name);
      check(draft -> draft.scan(name, Scan.all()), () -> Pages.all(Scan.all(), keyspace::scan));
    }
    List.copyOf(model.entries.values()).stream()
        .filter(stored -> !stored.end().equals(Stored.End.NEVER))
        .map(Stored::id)
        .forEach(this::checkEntry);
  }

  /** Compares an entry and its expiration time with the model. */
  void checkEntry(Id id) {
    synchronizeTime();
    Keyspace keyspace = kv().keyspace(id.keyspace());
    check(
        draft -> List.of(draft.get(id), draft.expiry(id)),
        () -> List.of(keyspace.get(id.key()), keyspace.expiry(id.key())));
  }

  /** Lets background work run until it has made a condition true. */
  public void await(Supplier<String> what, BooleanSupplier condition) {
    Clock clock = Platform.system().clock();
    long end = clock.nanos() + TimeUnit.SECONDS.toNanos(Awaits.patienceSeconds());
    while (!condition.getAsBoolean()) {
      if (clock.nanos() - end > 0) {
        throw new AssertionError("timed out waiting for " + what.get());
      }
      stack.idle();
    }
  }

  @Override
  public void close() {
    try (Closers closers = new Closers()) {
      closers.add(stack::close);
      holdings.leases.values().forEach(lease -> closers.add(lease::close));
      watches.values().forEach(watch -> closers.add(watch::close));
    }
  }
}
