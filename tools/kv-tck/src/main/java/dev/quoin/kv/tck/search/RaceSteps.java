package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Generates atomic calls during which their entries expire. {@link Race} judges the results. */
final class RaceSteps {
  /** The entries expire within this period, which is about as long as a call. */
  private static final int SPAN_MILLIS = 12;

  /** An entry that expires {@code delayMillis} after the first one. */
  private record Doomed(Id id, Bytes value, int delayMillis) {
    @Override
    public String toString() {
      return "%s=%s +%s ms".formatted(id, Step.show(value), delayMillis);
    }
  }

  private RaceSteps() {}

  static Step next(Inputs all) {
    Inputs inputs = all.forRace();
    List<Doomed> entries = new ArrayList<>();
    for (Id id : inputs.ids()) {
      int delay = entries.isEmpty() ? 0 : inputs.below(1 + inputs.below(SPAN_MILLIS));
      entries.add(new Doomed(id, inputs.value(), delay));
    }
    return step(entries, 1 + inputs.below(1 + inputs.below(SPAN_MILLIS)), call(inputs));
  }

  private static Step call(Inputs inputs) {
    // Only a transaction is atomic across shards.
    return switch (inputs.below(inputs.keyspace().equals(Stack.SPREAD) ? 8 : 18)) {
      case 0, 1, 2, 3 -> RequestSteps.next(inputs);
      case 4, 5, 6, 7 -> new FunctionSteps(inputs).next();
      case 8 -> new PointSteps(inputs).putWithOptions();
      case 9 -> new PointSteps(inputs).compareAndSet();
      case 10 -> new PointSteps(inputs).expire();
      case 11 -> new PointSteps(inputs).increment();
      case 12 -> new PointSteps(inputs).delete();
      case 13 -> new RangeSteps(inputs).batch();
      case 14 -> new RangeSteps(inputs).getAll();
      case 15 -> new RangeSteps(inputs).count();
      case 16 -> new RangeSteps(inputs).deleteRange();
      default -> new RangeSteps(inputs).scan();
    };
  }

  private static Step step(List<Doomed> entries, int leadMillis, Step call) {
    return new Step(
        "%s ms before the expiry of %s: %s".formatted(leadMillis, entries, call.text()),
        run -> execute(run, entries, leadMillis, call),
        () -> call.shorter().get().stream().map(less -> step(entries, leadMillis, less)).toList());
  }

  private static void execute(Run run, List<Doomed> entries, int leadMillis, Step call) {
    Id first = entries.get(0).id;
    if (run.model.capacities.containsKey(first.keyspace())) {
      return; // an eviction could be taken for an expiry
    }
    long tolerance = run.model.toleranceMillis;
    run.synchronizeTime(3 * tolerance);

    // The store reveals its own clock, so that the call meets the expiry despite any skew.
    Keyspace keyspace = run.kv().keyspace(first.keyspace());
    long callMillis = run.stack.nowMillis() + tolerance;
    put(run, entries.get(0), Expiry.after(Duration.ofMillis(tolerance + leadMillis)));
    Instant end = keyspace.expiry(first.key()).orElseThrow();
    entries.forEach(entry -> put(run, entry, Expiry.at(end.plusMillis(entry.delayMillis))));
    run.stack.advance(Duration.ofMillis(Math.max(0, callMillis - run.stack.nowMillis())));

    long from = end.toEpochMilli() - leadMillis;
    long to = end.toEpochMilli() + SPAN_MILLIS;
    run.race = new Race(entries.stream().map(Doomed::id).toList(), from, to);
    run.stack.tickUntil(to);
    call.action().accept(run);
  }

  private static void put(Run run, Doomed entry, Expiry expiry) {
    Id id = entry.id;
    run.check(
        draft -> draft.put(id, entry.value, expiry),
        () ->
            run.kv()
                .keyspace(id.keyspace())
                .put(id.key(), entry.value, PutOptions.ALWAYS.expires(expiry)));
  }
}
