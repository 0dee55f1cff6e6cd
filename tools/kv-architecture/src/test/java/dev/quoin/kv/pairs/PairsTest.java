package dev.quoin.kv.pairs;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.simulation.scenario.Caller;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant.Pair;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the table of pairs true: every kind of call meets every event, or says why it cannot. */
final class PairsTest {
  private static final Map<String, Function<OrdinaryTenant, Caller>> CALLS =
      Map.ofEntries(
          entry("reads", KeyCallers.Reads::new),
          entry("quiet-client", KeyCallers.QuietClient::new),
          entry("swaps", KeyCallers.Swaps::new),
          entry("transactions", KeyCallers.Transactions::new),
          entry("handles", KeyCallers.Handles::new),
          entry("snapshots", KeyCallers.Snapshots::new),
          entry("watches", KeyCallers.Watches::new),
          entry("locks", KeyCallers.Locks::new),
          entry("usage", RecipeCallers.Usages::new),
          entry("keyspaces", RecipeCallers.Days::new),
          entry("mirrors", RecipeCallers.Mirrors::new),
          entry("leader-tasks", RecipeCallers.Leaders::new),
          entry("backups", KeyCallers.BackingUp::new),
          entry("near-caches", CacheCallers.NearCaches::new),
          entry("jcache", CacheCallers.JCaches::new),
          entry("tables", RecordCallers.Tables::new),
          entry("bulk-calls", RecordCallers.BulkCalls::new),
          entry("index-builds", RecordCallers.IndexBuilds::new),
          entry("sequences", RecordCallers.Sequences::new),
          entry("counters", RecordCallers.Balances::new),
          entry("jobs", RecordCallers.Jobs::new),
          entry("tasks", RecordCallers.Tasks::new));

  /** These are conditions, not kinds of calls, so they are not part of the table. */
  private static final Map<String, Function<OrdinaryTenant, Caller>> LOADS =
      Map.of(
          "appends-in-the-middle", LastingLoads.Appends::inTheMiddle,
          "appends-at-the-end", LastingLoads.Appends::atTheEnd,
          "busy-counter", LastingLoads.BusyCounter::new,
          "counter-reader", LastingLoads.CounterReader::new,
          "full-neighbor", LastingLoads.FullNeighbor::new,
          "overlapping-transactions", OverlappingTransactions::new,
          "overload", LastingLoads.Overload::new);

  private static final Map<Pair, String> EXCLUDED = exclusions();

  private static Map<Pair, String> exclusions() {
    Map<Pair, String> reasons = new HashMap<>();
    reasons.put(new Pair("tasks", "BUSY_KEY"), "only its own workers write the keys of a task");
    for (String event : List.of("ABSENT_KEYSPACE", "EVENTUAL_REFILL")) {
      reasons.put(new Pair("quiet-client", event), "it must keep its old map for the refill");
      for (String call : List.of("swaps", "sequences", "tasks")) {
        reasons.put(new Pair(call, event), "it only writes, which would create the keyspace");
      }
    }
    return reasons;
  }

  @Test
  @Tag("integration")
  void committedSeedReachesEveryPairThatIsNotExcluded() {
    Set<Pair> met = run(6, true);

    assertThat(
            CALLS.keySet().stream()
                .flatMap(
                    call -> OrdinaryTenant.events().stream().map(event -> new Pair(call, event)))
                .filter(pair -> !met.contains(pair)))
        .as("the pairs that did not run")
        .containsExactlyInAnyOrderElementsOf(EXCLUDED.keySet());
  }

  @SeedSearch(seeds = 5)
  void everyCallSurvivesEveryEvent(long seed) {
    // Some faults need an idle shard, so every fourth seed has no lasting loads.
    assertThat(run(seed, seed % 4 != 0)).isNotEmpty();
  }

  private static Set<Pair> run(long seed, boolean hasLastingLoads) {
    Map<String, Function<OrdinaryTenant, Caller>> callers = new HashMap<>(CALLS);
    if (hasLastingLoads) {
      callers.putAll(LOADS);
      callers.put("jobs", RecordCallers.Jobs::sharedWithAFullTenant);
    }
    return OrdinaryTenant.run(seed, callers);
  }
}
