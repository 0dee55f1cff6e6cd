package dev.quoin.kv.consensus.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which group does what for one branch of a transaction.
 *
 * @param parts what each group does, by its number; the last one decides
 */
public record TransactionPlan(SortedMap<Long, Part> parts) {
  /**
   * What one group does.
   *
   * @param checks what must hold there
   * @param checkOf which check of the request each of them is, or a part of
   * @param steps what is done there
   * @param stepOf which part of the request each of them is
   */
  record Part(
      List<Precondition> checks,
      List<Integer> checkOf,
      List<Operation> steps,
      List<Integer> stepOf) {
    Part() {
      this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }
  }

  /**
   * Plans a branch.
   *
   * @param refuted the check that must not hold, for the alternative; or -1 if all must
   * @param decider the group that decides, whatever it has to do
   */
  static TransactionPlan of(
      RoutingContext asked, List<Check> checks, List<Request> steps, int refuted, long decider) {
    TransactionPlan plan = new TransactionPlan(new TreeMap<>());
    plan.at(decider);
    for (int i = 0; i < checks.size(); i++) {
      if (refuted < 0 || refuted == i) {
        plan.add(asked, checks.get(i), i, refuted >= 0);
      }
    }
    for (int i = 0; i < steps.size(); i++) {
      Request step = steps.get(i);
      KeyspaceRoute keyspace = asked.keyspace(String.valueOf(step.keyspace()));
      Part part = plan.at(group(asked, keyspace, Objects.requireNonNull(step.key())));
      part.steps().add(Operation.step(keyspace, step));
      part.stepOf().add(i);
    }
    return plan;
  }

  /** Returns what a group does that has a part in this. */
  Part of(long group) {
    return Objects.requireNonNull(parts.get(group));
  }

  private void add(RoutingContext asked, Check check, int index, boolean isNegated) {
    KeyspaceRoute keyspace = asked.keyspace(check.keyspace());
    List<Long> groups = groups(asked, check);
    for (long group : groups) {
      Part part = at(group);
      part.checks()
          .add(
              groups.size() == 1
                  ? Precondition.of(keyspace, check, isNegated)
                  : measured(keyspace, (Check.RangeUnchanged) check));
      part.checkOf().add(index);
    }
  }

  /** What is in several groups is added up, and checked where it is decided. */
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
  public static SortedSet<Long> groups(RoutingContext asked, Request.Transact request) {
    SortedSet<Long> groups = new TreeSet<>();
    request.checks().forEach(check -> groups.addAll(groups(asked, check)));
    for (Request part : request.parts()) {
      KeyspaceRoute keyspace = asked.keyspace(String.valueOf(part.keyspace()));
      groups.add(group(asked, keyspace, Objects.requireNonNull(part.key())));
    }
    return groups;
  }

  /** Returns the single operation that executes a transaction confined to one group. */
  public static Operation ofOneGroup(RoutingContext asked, Request.Transact request, long group) {
    Part then =
        of(asked, request.checks(), request.then(), Result.Transacted.ALL_HOLD, group).of(group);
    Part otherwise =
        of(asked, List.of(), request.otherwise(), Result.Transacted.ALL_HOLD, group).of(group);
    return new TransactOperation(then.checks(), then.steps(), otherwise.steps());
  }

  /** Returns the groups that a check concerns. */
  private static List<Long> groups(RoutingContext asked, Check check) {
    KeyspaceRoute keyspace = asked.keyspace(check.keyspace());
    return check instanceof Check.Unchanged one
        ? List.of(group(asked, keyspace, one.key()))
        : asked.map().shards(keyspace, ((Check.RangeUnchanged) check).range()).stream()
            .map(ShardMap.Shard::group)
            .toList();
  }

  private static long group(RoutingContext asked, KeyspaceRoute keyspace, Bytes key) {
    return asked.map().shard(keyspace, key).group();
  }
}
