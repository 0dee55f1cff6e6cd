package dev.quoin.kv.cluster.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Each participant's work in one branch of a transaction, by group. The last is the decider. */
public record TransactionPlan(SortedMap<Long, Part> parts) {
  /**
   * The work of one participant.
   *
   * @param checkIndexes for each precondition, the index of the request's check that it comes from
   * @param stepIndexes for each operation, its index in the branch
   */
  record Part(
      List<Precondition> checks,
      List<Integer> checkIndexes,
      List<Operation> steps,
      List<Integer> stepIndexes) {
    Part() {
      this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }
  }

  /**
   * Plans a branch.
   *
   * @param failedCheck the check that must fail for the "otherwise" branch, or -1 if all checks
   *     must hold
   * @param decider the group that records the decision; it takes part even if it has no work
   * @param order the order in which groups are prepared
   */
  static TransactionPlan of(
      RoutingContext routing,
      List<Check> checks,
      List<Request> steps,
      int failedCheck,
      long decider,
      Comparator<Long> order) {
    TransactionPlan plan = new TransactionPlan(new TreeMap<>(order));
    plan.at(decider);
    for (int i = 0; i < checks.size(); i++) {
      if (failedCheck < 0 || failedCheck == i) {
        plan.add(routing, checks.get(i), i, failedCheck >= 0);
      }
    }
    for (int i = 0; i < steps.size(); i++) {
      Request step = steps.get(i);
      KeyspaceRoute keyspace = routing.keyspace(String.valueOf(step.keyspace()));
      Part part = plan.at(group(routing, keyspace, Objects.requireNonNull(step.key())));
      part.steps().add(Operation.step(keyspace, step));
      part.stepIndexes().add(i);
    }
    return plan;
  }

  Part of(long group) {
    return Objects.requireNonNull(parts.get(group));
  }

  boolean hasSteps(long group) {
    return !of(group).steps().isEmpty();
  }

  private void add(RoutingContext routing, Check check, int index, boolean isNegated) {
    KeyspaceRoute keyspace = routing.keyspace(check.keyspace());
    List<Long> groups = groups(routing, check);
    for (long group : groups) {
      Part part = at(group);
      part.checks()
          .add(
              groups.size() == 1
                  ? Precondition.of(keyspace, check, isNegated)
                  : measured(keyspace, (Check.RangeUnchanged) check));
      part.checkIndexes().add(index);
    }
  }

  /** Each group measures its part of a multi-group range; the sum is checked at commit. */
  private static Precondition measured(KeyspaceRoute keyspace, Check.RangeUnchanged check) {
    return new Precondition.OfRange(
        keyspace.number(), check.range(), Precondition.OfRange.MEASURED, 0, false);
  }

  private Part at(long group) {
    return parts.computeIfAbsent(group, number -> new Part());
  }

  /** Returns the names of all keyspaces in a transaction. */
  public static Set<String> keyspaces(Request.Transact request) {
    Set<String> names = new LinkedHashSet<>();
    request.checks().forEach(check -> names.add(check.keyspace()));
    request.parts().forEach(part -> names.add(String.valueOf(part.keyspace())));
    return names;
  }

  /** Returns the groups that a transaction reads or writes. */
  public static SortedSet<Long> groups(
      RoutingContext routing, Request.Transact request, Comparator<Long> order) {
    SortedSet<Long> groups = new TreeSet<>(order);
    request.checks().forEach(check -> groups.addAll(groups(routing, check)));
    for (Request part : request.parts()) {
      KeyspaceRoute keyspace = routing.keyspace(String.valueOf(part.keyspace()));
      groups.add(group(routing, keyspace, Objects.requireNonNull(part.key())));
    }
    return groups;
  }

  /** Returns the single operation that executes a transaction confined to one group. */
  public static TransactOperation ofOneGroup(
      RoutingContext routing, Request.Transact request, long group) {
    Part then =
        of(
                routing,
                request.checks(),
                request.then(),
                Result.Transacted.ALL_HOLD,
                group,
                Comparator.naturalOrder())
            .of(group);
    Part otherwise =
        of(
                routing,
                List.of(),
                request.otherwise(),
                Result.Transacted.ALL_HOLD,
                group,
                Comparator.naturalOrder())
            .of(group);
    return new TransactOperation(then.checks(), then.steps(), otherwise.steps());
  }

  private static List<Long> groups(RoutingContext routing, Check check) {
    KeyspaceRoute keyspace = routing.keyspace(check.keyspace());
    return check instanceof Check.OfKey one
        ? List.of(group(routing, keyspace, one.key()))
        : routing.map().shards(keyspace, ((Check.RangeUnchanged) check).range()).stream()
            .map(ShardMap.Shard::group)
            .toList();
  }

  private static long group(RoutingContext routing, KeyspaceRoute keyspace, Bytes key) {
    return routing.map().shard(keyspace, key).group();
  }
}
