package dev.quoin.kv.tck.aging;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.internal.lease.Leases;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Writes short-lived data beside unchanging data, in numbered steps. The expected contents are a
 * function of the number of steps, so the model takes no memory and survives a crash.
 *
 * <p>Steps with the same remainder modulo {@link Shape#live} must run in order. Others may run
 * concurrently.
 */
public final class AgingWorkload {
  private static final int UNCHANGING_BYTES = 1024;
  private static final int VALUE_BYTES = 100;
  private static final int STEPS_PER_EXPIRY = 4;
  private static final int STEPS_PER_LOCK = 49;
  private static final int KEYSPACE_ENTRIES = 50;
  private static final String TEMPORARY = "temporary-";
  private static final Duration LEASE_TIME = Duration.ofMinutes(1);
  private static final PutOptions SHORT = PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(1));
  private static final PutOptions LONG = PutOptions.ALWAYS.expiresAfter(Duration.ofMinutes(30));
  private static final Instant FAR_FUTURE = Instant.parse("2100-01-01T00:00:00Z");

  /** Values are slices of this, so that they cost no copying and do not compress. */
  private static final Bytes NOISE = noise();

  /**
   * What a workload consists of.
   *
   * @param activities what each step does
   * @param unchangingKib the number of 1 KiB values that are written once, before the first step
   * @param live the number of entries in each queue and each fixed set of keys
   */
  public record Shape(List<Activity> activities, int unchangingKib, int live) {}

  private final Shape shape;
  private final Kv kv;
  private final Consumer<String> create;
  private final Consumer<String> drop;
  private final Keyspace unchanging;
  private final Map<Activity, Keyspace> keyspaces = new EnumMap<>(Activity.class);

  /** Creates a workload, which calls {@code create} and {@code drop} with names of keyspaces. */
  public AgingWorkload(Shape shape, Kv kv, Consumer<String> create, Consumer<String> drop) {
    this.shape = shape;
    this.kv = kv;
    this.create = create;
    this.drop = drop;
    this.unchanging = kv.keyspace("unchanging");
    shape.activities().forEach(each -> keyspaces.put(each, kv.keyspace("aging-" + each.label())));
  }

  /** Creates the keyspaces and writes the unchanging data, in an empty store. */
  public void load(Steps steps) throws InterruptedException {
    create.accept(unchanging.name());
    keyspaces.values().forEach(keyspace -> create.accept(keyspace.name()));
    steps.run(
        0,
        shape.unchangingKib(),
        shape.live(),
        i -> unchanging.put(key(i), value(i, UNCHANGING_BYTES)));
  }

  /** Runs the steps from {@code from}, inclusive, to {@code to}, exclusive. */
  public Timing run(Steps steps, long from, long to) throws InterruptedException {
    return steps.run(from, to, shape.live(), this::step);
  }

  private void step(long step) {
    for (Activity activity : shape.activities()) {
      Keyspace keyspace = Objects.requireNonNull(keyspaces.get(activity));
      switch (activity) {
        case QUEUE -> enqueue(keyspace, step, PutOptions.ALWAYS);
        case EXPIRING_QUEUE -> enqueue(keyspace, step, LONG);
        case EXPIRIES -> putExpiring(keyspace, step);
        case RENEWALS -> renew(keyspace, step);
        case OVERWRITES -> keyspace.put(key(step % shape.live()), value(step));
        case LOCKS -> lock(keyspace, step);
        case KEYSPACES -> replaceKeyspace(step);
      }
    }
  }

  private void enqueue(Keyspace queue, long step, PutOptions options) {
    queue.put(key(step), value(step), options);
    if (step >= shape.live() && !queue.delete(key(step - shape.live()))) {
      throw wrong(queue, step - shape.live(), "is missing");
    }
  }

  private static void putExpiring(Keyspace keyspace, long step) {
    if (step % STEPS_PER_EXPIRY == 0) {
      keyspace.put(key(step), value(step), SHORT);
    }
  }

  /** Renews by a put and by an expire call, in alternate passes over the keys. */
  private void renew(Keyspace keyspace, long step) {
    long slot = step % shape.live();
    Expiry expiry = Expiry.at(FAR_FUTURE.plusSeconds(step));
    if (step / shape.live() % 2 == 0) {
      keyspace.put(key(slot), value(slot), PutOptions.ALWAYS.expires(expiry));
    } else if (!keyspace.expire(key(slot), expiry)) {
      throw wrong(keyspace, slot, "is missing");
    }
  }

  private void lock(Keyspace owned, long step) {
    if (step % STEPS_PER_LOCK == 0) {
      try (Lease lease = kv.lease(LEASE_TIME)) {
        lease.put(owned.name(), key(step), value(step));
        lease
            .lock("job-" + step)
            .tryLock()
            .orElseThrow(() -> wrong(owned, step, "is already locked"))
            .close();
      }
    }
  }

  private long stepsPerKeyspace() {
    return 10L * shape.live();
  }

  private void replaceKeyspace(long step) {
    if (step % stepsPerKeyspace() != 0) {
      return;
    }
    long number = step / stepsPerKeyspace();
    create.accept(TEMPORARY + number);
    Keyspace keyspace = kv.keyspace(TEMPORARY + number);
    for (int i = 0; i < KEYSPACE_ENTRIES; i++) {
      keyspace.put(key(i), value(number + i), PutOptions.ALWAYS.expiresAt(FAR_FUTURE));
    }
    if (number > 0) {
      drop.accept(TEMPORARY + (number - 1));
    }
  }

  /**
   * Compares every entry with the model. The last write must be more than a second old.
   *
   * @param steps the number of steps that have run, at least one
   * @throws AssertionError if an entry is missing, wrong or unexpected
   */
  public void check(long steps) {
    expect(unchanging, 0, shape.unchangingKib(), i -> value(i, UNCHANGING_BYTES));
    keyspaces.forEach((activity, keyspace) -> check(activity, keyspace, steps));
  }

  private void check(Activity activity, Keyspace keyspace, long steps) {
    long live = Math.min(steps, shape.live());
    switch (activity) {
      case QUEUE, EXPIRING_QUEUE -> expect(keyspace, steps - live, steps, AgingWorkload::value);
      case EXPIRIES -> expectEmpty(keyspace);
      case RENEWALS -> {
        expect(keyspace, 0, live, AgingWorkload::value);
        for (long slot = 0; slot < live; slot++) {
          Instant expiry = FAR_FUTURE.plusSeconds(lastStep(slot, steps));
          if (!keyspace.expiry(key(slot)).equals(Optional.of(expiry))) {
            throw wrong(keyspace, slot, "does not expire at " + expiry);
          }
        }
      }
      case OVERWRITES -> expect(keyspace, 0, live, slot -> value(lastStep(slot, steps)));
      case LOCKS -> {
        expectEmpty(keyspace);
        expectEmpty(kv.keyspace(Leases.KEYSPACE));
      }
      case KEYSPACES -> {
        long last = (steps - 1) / stepsPerKeyspace();
        List<String> names =
            kv.keyspaces().stream().filter(name -> name.startsWith(TEMPORARY)).toList();
        if (!names.equals(List.of(TEMPORARY + last))) {
          throw new AssertionError("keyspaces: " + names + " (expected: " + TEMPORARY + last + ")");
        }
        expect(kv.keyspace(TEMPORARY + last), 0, KEYSPACE_ENTRIES, i -> value(last + i));
      }
    }
  }

  private long lastStep(long slot, long steps) {
    return steps - 1 - (steps - 1 - slot) % shape.live();
  }

  private static void expectEmpty(Keyspace keyspace) {
    expect(keyspace, 0, 0, AgingWorkload::value);
  }

  private static void expect(Keyspace keyspace, long from, long to, LongFunction<Bytes> values) {
    Iterator<Entry> entries = new ScanIterator(keyspace, Scan.all());
    for (long i = from; i < to; i++) {
      if (!entries.hasNext()) {
        throw wrong(keyspace, i, "is missing");
      }
      Entry entry = entries.next();
      if (!entry.key().equals(key(i))) {
        throw wrong(keyspace, i, "should be next, but the scan returned " + entry.key());
      }
      if (!entry.value().equals(values.apply(i))) {
        throw wrong(keyspace, i, "has the wrong value");
      }
    }
    if (entries.hasNext()) {
      throw new AssertionError(keyspace.name() + ": unexpected key " + entries.next().key());
    }
  }

  private static AssertionError wrong(Keyspace keyspace, long number, String problem) {
    return new AssertionError(keyspace.name() + ": key " + key(number) + " " + problem);
  }

  private static Bytes key(long number) {
    return utf8(HexFormat.of().toHexDigits(number));
  }

  private static Bytes value(long number) {
    return value(number, VALUE_BYTES);
  }

  private static Bytes value(long number, int length) {
    int offset = Math.floorMod(number * 0x9E3779B97F4A7C15L, NOISE.length() - length);
    return NOISE.slice(offset, offset + length);
  }

  private static Bytes noise() {
    byte[] bytes = new byte[256 << 10];
    new SplittableRandom(1).nextBytes(bytes);
    return Bytes.copyOf(bytes);
  }
}
