package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.operation.LeaseIndex;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes transactions on an embedded store. A transaction locks all its keys, or the whole store
 * if it checks a range, and commits as one engine write. Only a part that may store an entry
 * creates its keyspace.
 */
final class EmbeddedTransactions {
  private final EmbeddedStore store;
  private final @Nullable SyncGroup group;

  /** Creates transactions that commit in a group, or each by itself if that is null. */
  EmbeddedTransactions(EmbeddedStore store, @Nullable SyncGroup group) {
    this.group = group;
    this.store = store;
  }

  /** The keyspaces and lock stripes of one transaction. */
  private final class Plan {
    private final Map<String, KeyspaceRoute> routes = new HashMap<>();
    private final List<String> absent = new ArrayList<>();
    private final BitSet stripes = new BitSet();
    private final Deadline deadline;

    Plan(Deadline deadline) {
      this.deadline = deadline;
    }

    private KeyspaceRoute keyspace(@Nullable String name, boolean creates) {
      return routes.computeIfAbsent(
          String.valueOf(name),
          each -> {
            Arguments.checkKeyspace(each);
            KeyspaceTable table =
                creates ? store.directory.findOrCreate(each) : store.directory.find(each);
            if (table == null) {
              absent.add(each);
              return store.directory.absent(each);
            }
            store.evictions.keepUp(table, deadline);
            return table.route();
          });
    }

    Operation command(Request.Transact request) {
      for (Request part : request.parts()) {
        if (part.makesKeyspace()) {
          keyspace(part.keyspace(), true);
        }
      }
      List<Precondition> checks = new ArrayList<>();
      for (Check check : request.checks()) {
        KeyspaceRoute route = keyspace(check.keyspace(), false);
        checks.add(Precondition.of(route, check, false));
        if (check instanceof Check.OfKey one) {
          stripes.set(StripedLocks.stripe(route.number(), one.key()));
        } else if (route.number() != KeyspaceDirectory.ABSENT) {
          stripes.or(store.locks.all());
        }
      }
      return new TransactOperation(checks, steps(request.then()), steps(request.otherwise()));
    }

    /** Returns whether a keyspace was dropped since this plan, but none that is written. */
    boolean hasLostOnlyWhatItReads(Request.Transact request) {
      return routes.keySet().stream().anyMatch(this::wasDropped)
          && request.parts().stream()
              .noneMatch(part -> part.isWrite() && wasDropped(String.valueOf(part.keyspace())));
    }

    private boolean wasDropped(String name) {
      int number = Objects.requireNonNull(routes.get(name)).number();
      return number != KeyspaceDirectory.ABSENT && store.directory.find(number) == null;
    }

    private List<Operation> steps(List<Request> parts) {
      List<Operation> steps = new ArrayList<>();
      for (Request part : parts) {
        String name = String.valueOf(part.keyspace());
        KeyspaceRoute route = keyspace(name, false);
        if (part.editsLease() && route.number() == KeyspaceDirectory.ABSENT) {
          throw KvException.notApplied(ErrorCode.NOT_FOUND, "keyspace " + name + " was dropped");
        }
        Operation step = Operation.step(route, part);
        steps.add(step);
        if (step instanceof LeaseOperation lease) {
          store.expiries.protectLeases();
          stripes.set(StripedLocks.stripe(ExpiryIndex.KEYSPACE, LeaseIndex.lockedBy(lease)));
        }
        Bytes key = Objects.requireNonNull(part.key());
        stripes.set(StripedLocks.stripe(route.number(), key));
      }
      return steps;
    }
  }

  /** Executes a transaction. A receipt, if any, stores the result in the batch of the effect. */
  Result execute(Request.Transact request, @Nullable Receipt receipt, Deadline deadline) {
    store.checkOpen();
    deadline.check(Outcome.NOT_APPLIED);
    store.expiries.keepUp(deadline);
    while (true) {
      Plan plan = new Plan(deadline);
      Operation command = plan.command(request);
      WriteLimits.PROCESS.check(command);
      Supplier<Result> run =
          () ->
              Commit.run(
                  store,
                  plan.stripes,
                  group,
                  deadline,
                  commit -> commit.stageAlone(command, receipt));
      try {
        Result result =
            plan.absent.isEmpty() ? run.get() : store.directory.whileAbsent(plan.absent, run);
        if (result != null) {
          return result;
        }
      } catch (KvException e) {
        // The next plan has such a keyspace as absent, and the checks decide whether that matters.
        if (e.code() != ErrorCode.NOT_FOUND
            || e.outcome() != Outcome.NOT_APPLIED
            || !plan.hasLostOnlyWhatItReads(request)) {
          throw e;
        }
      }
      deadline.check(Outcome.NOT_APPLIED);
    }
  }
}
