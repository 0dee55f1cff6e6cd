package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Generates the calls on capacities, and checks what a keyspace evicts. */
final class CapacitySteps {
  /** The share of each shard is unknown to the model, so a spread keyspace must never reach it. */
  private static final Capacity AMPLE = new Capacity(1 << 20, 1 << 30);

  private CapacitySteps() {}

  static Step set(Inputs inputs) {
    String name = inputs.keyspace();
    long entries = 1L + inputs.below(6);
    long bytes = inputs.pick(List.of(10, 40, 600));
    Capacity small =
        inputs.pick(
            List.of(
                Capacity.ofEntries(entries),
                Capacity.ofBytes(bytes),
                new Capacity(entries, bytes)));
    Capacity capacity =
        inputs.oneIn(2) ? Capacity.UNLIMITED : name.equals(Stack.SPREAD) ? AMPLE : small;
    return new Step(
        Step.call("setCapacity", name, capacity),
        run -> {
          run.kv().setCapacity(name, capacity);
          if (capacity.isUnlimited()) {
            run.model.capacities.remove(name);
          } else {
            run.model.capacities.put(name, capacity);
            run.model.keyspaces.add(name);
          }
        });
  }

  static Step get(Inputs inputs) {
    String name = inputs.keyspace();
    return new Step(
        Step.call("capacity", name),
        run ->
            run.check(
                draft -> run.model.capacities.getOrDefault(name, Capacity.UNLIMITED),
                () -> run.kv().capacity(name)));
  }

  /** Waits until every keyspace fits its capacity, and removes the victims from the model. */
  static void awaitEvictions(Run run) {
    run.model.capacities.forEach((name, capacity) -> {
      List<Stored> all =
          run.model.entries.values().stream()
              .filter(it -> it.id().keyspace().equals(name) && it.end().lease() == null)
              .toList();
      if (!fits(all, capacity)) {
        run.await(
            () -> name + " to shrink to " + capacity,
            () -> fits(survivors(run, name, all), capacity));
        evict(run, all, survivors(run, name, all), capacity);
      }
    });
  }

  private static boolean fits(List<Stored> entries, Capacity capacity) {
    return entries.size() <= capacity.entries()
        && entries.stream().mapToLong(Stored::bytes).sum() <= capacity.bytes();
  }

  private static List<Stored> survivors(Run run, String name, List<Stored> all) {
    Set<Bytes> keys =
        run.kv().keyspace(name).getAll(all.stream().map(it -> it.id().key()).toList()).keySet();
    return all.stream().filter(it -> keys.contains(it.id().key())).toList();
  }

  private static void evict(Run run, List<Stored> all, List<Stored> survivors, Capacity capacity) {
    ToLongFunction<Stored> age = it -> it.bytes() > capacity.bytes() ? 0 : it.commit();
    List<Stored> victims = all.stream().filter(it -> !survivors.contains(it)).toList();
    long newest = victims.stream().mapToLong(age).max().orElseThrow();
    // An older entry may stay if it is too small to have saved a victim.
    boolean tookOldest =
        !fits(all.stream().filter(it -> age.applyAsLong(it) >= newest).toList(), capacity);
    boolean tookOnlyExcess =
        victims.stream()
            .anyMatch(
                it -> !fits(Stream.concat(survivors.stream(), Stream.of(it)).toList(), capacity));
    if (!tookOldest || !tookOnlyExcess) {
      throw new AssertionError(
          "expected only the oldest excess over %s to be evicted, but %s were, and %s were not"
              .formatted(
                  capacity,
                  victims.stream().map(Stored::id).toList(),
                  survivors.stream().map(Stored::id).toList()));
    }
    ModelDraft draft = run.model.begin();
    victims.forEach(victim -> draft.delete(victim.id()));
    run.model.commit(draft);
  }
}
