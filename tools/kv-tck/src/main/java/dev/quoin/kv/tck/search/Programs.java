package dev.quoin.kv.tck.search;

import static dev.quoin.kv.tck.search.Capability.CAPACITIES;
import static dev.quoin.kv.tck.search.Capability.CONTROL;
import static dev.quoin.kv.tck.search.Capability.LEASES;
import static dev.quoin.kv.tck.search.Capability.TRANSACTIONS;
import static dev.quoin.kv.tck.search.Capability.UPDATES;
import static dev.quoin.kv.tck.search.Capability.WATCHES;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Generates programs. Each leaves out a random third of the kinds of steps, because some hide the
 * effects of others (Groce et al., "Swarm Testing", 2012).
 */
public final class Programs {
  private static final int STEPS = 200;

  /** A kind of step, its relative frequency, and what it needs. */
  private record Kind(int weight, Function<Inputs, Step> generate, List<Capability> needs) {}

  private static final List<Kind> KINDS =
      List.of(
          kind(6, in -> new PointSteps(in).get()),
          kind(8, in -> new PointSteps(in).put()),
          kind(14, in -> new PointSteps(in).putWithOptions()),
          kind(4, in -> new PointSteps(in).putIfAbsent()),
          kind(4, in -> new PointSteps(in).compareAndSet()),
          kind(5, in -> new PointSteps(in).delete()),
          kind(8, in -> new PointSteps(in).expiry(), UPDATES),
          kind(4, in -> new PointSteps(in).expire(), UPDATES),
          kind(4, in -> new PointSteps(in).increment(), UPDATES),
          kind(2, in -> new PointSteps(in).append(), UPDATES),
          kind(3, in -> new PointSteps(in).getAndPut(), TRANSACTIONS, UPDATES),
          kind(2, in -> new PointSteps(in).getAndDelete(), TRANSACTIONS, UPDATES),
          kind(4, in -> new RangeSteps(in).getAll()),
          kind(3, in -> new RangeSteps(in).count()),
          kind(1, in -> new RangeSteps(in).countTyped()),
          kind(2, in -> new RangeSteps(in).deleteRange()),
          kind(6, in -> new RangeSteps(in).scan()),
          kind(3, in -> new RangeSteps(in).iterate()),
          kind(8, in -> new RangeSteps(in).batch()),
          kind(6, BurstSteps::next),
          kind(3, ViewSteps::page),
          kind(2, ViewSteps::pageInTransaction, TRANSACTIONS),
          kind(5, ViewSteps::read, Capability.SNAPSHOTS, UPDATES),
          kind(12, MapSteps::next),
          kind(24, in -> new FunctionSteps(in).next(), TRANSACTIONS, UPDATES),
          kind(10, RequestSteps::next, TRANSACTIONS, UPDATES),
          kind(10, RaceSteps::next, TRANSACTIONS, UPDATES, CONTROL),
          kind(3, WatchSteps::open, WATCHES),
          kind(3, WatchSteps::read, WATCHES),
          kind(2, WatchSteps::resume, WATCHES),
          kind(5, in -> new LeaseSteps(in).put(), LEASES, UPDATES),
          kind(2, in -> new LeaseSteps(in).close(), LEASES),
          kind(3, in -> new LeaseSteps(in).acquire(), LEASES),
          kind(2, in -> new LeaseSteps(in).release(), LEASES),
          kind(1, in -> new LeaseSteps(in).leader(), LEASES),
          kind(2, CapacitySteps::set, CAPACITIES),
          kind(1, CapacitySteps::get, CAPACITIES),
          kind(1, in -> StoreSteps.LIST),
          kind(1, StoreSteps::reopen),
          kind(5, StoreSteps::advance, CONTROL),
          kind(1, in -> StoreSteps.COMPACT, CONTROL),
          kind(1, in -> StoreSteps.SPLIT, CONTROL),
          kind(
              1,
              in -> in.oneIn(3) ? StoreSteps.abandonLease(in) : StoreSteps.RESTORE,
              CONTROL,
              LEASES));

  private Programs() {}

  private static Kind kind(int weight, Function<Inputs, Step> generate, Capability... needs) {
    return new Kind(weight, generate, List.of(needs));
  }

  /** Returns the program of a seed, which does not depend on the store that runs it. */
  public static List<Step> generate(long seed, Set<Capability> capabilities) {
    Inputs inputs = new Inputs(seed, capabilities);
    List<Kind> choices = new ArrayList<>();
    while (choices.isEmpty()) {
      for (Kind kind : KINDS) {
        if (capabilities.containsAll(kind.needs) && !inputs.oneIn(3)) {
          choices.addAll(Collections.nCopies(kind.weight, kind));
        }
      }
    }
    List<Step> program = new ArrayList<>();
    while (program.size() < STEPS) {
      program.add(inputs.pick(choices).generate.apply(inputs));
    }
    program.add(StoreSteps.VERIFY);
    return program;
  }
}
