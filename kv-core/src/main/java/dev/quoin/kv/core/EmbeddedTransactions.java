package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.LeaseIndex;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.core.operation.WriteView;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.spi.transaction.TransactionalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Executes transactions on an embedded store. A transaction locks all its keys, or the whole store
 * if it checks a range, and commits as one engine write.
 */
final class EmbeddedTransactions implements TransactionalStore {
  private final EmbeddedStore store;

  EmbeddedTransactions(EmbeddedStore store) {
    this.store = store;
  }

  /** The views, lock stripes and batch of one transaction. */
  private final class Plan {
    final Map<String, LockedView> views = new HashMap<>();
    final Map<Integer, LockedView> byNumber = new HashMap<>();
    private final Durability durability;
    private final WriteBatch batch;
    private final Deadline deadline;
    private final BitSet stripes = new BitSet();

    /** The view that publishes the changes of all. */
    private @Nullable LockedView first;

    Plan(Durability durability, WriteBatch batch, Deadline deadline) {
      this.durability = durability;
      this.batch = batch;
      this.deadline = deadline;
    }

    private LockedView keyspace(@Nullable String name) {
      return views.computeIfAbsent(
          String.valueOf(name),
          each -> {
            Arguments.checkKeyspace(each);
            KeyspaceTable table = store.directory.findOrCreate(each);
            store.evictions.keepUp(table, deadline);
            LockedView created;
            if (first == null) {
              created = new LockedView(store, table, durability, batch);
              first = created;
            } else {
              created = first.sibling(table);
            }
            byNumber.put(created.keyspace().number(), created);
            return created;
          });
    }

    void reportPuts() {
      byNumber.values().forEach(LockedView::reportPuts);
    }

    Operation command(Request.Transact request) {
      List<Precondition> checks = new ArrayList<>();
      for (Check check : request.checks()) {
        LockedView view = keyspace(check.keyspace());
        checks.add(Precondition.of(view.keyspace(), check, false));
        if (check instanceof Check.Unchanged one) {
          stripes.set(StripedLocks.stripe(view.keyspace().number(), one.key()));
        } else {
          stripes.or(store.locks.all());
        }
      }
      return new TransactOperation(checks, steps(request.then()), steps(request.otherwise()));
    }

    private List<Operation> steps(List<Request> parts) {
      List<Operation> steps = new ArrayList<>();
      for (Request part : parts) {
        String name = String.valueOf(part.keyspace());
        if (part.needsLeases() && !part.makesKeyspace() && store.directory.find(name) == null) {
          throw KvException.notApplied(ErrorCode.NOT_FOUND, "keyspace " + name + " was dropped");
        }
        LockedView view = keyspace(name);
        Operation step = Operation.step(view.keyspace(), part);
        steps.add(step);
        if (step instanceof LeaseOperation lease) {
          store.expiries.protectLeases();
          stripes.set(StripedLocks.stripe(ExpiryIndex.KEYSPACE, LeaseIndex.lockedBy(lease)));
        }
        Bytes key = Objects.requireNonNull(part.key());
        stripes.set(StripedLocks.stripe(view.keyspace().number(), key));
      }
      return steps;
    }
  }

  /** Executes a transaction. A receipt, if any, stores the result in the batch of the effect. */
  Result execute(
      Request.Transact request,
      @Nullable Receipt receipt,
      Durability durability,
      Deadline deadline) {
    store.checkOpen();
    deadline.check(Outcome.NOT_APPLIED);
    store.expiries.keepUp(deadline);
    WriteBatch batch = store.batches.acquire();
    try {
      Plan plan = new Plan(durability, batch, deadline);
      Operation command = plan.command(request);
      WriteLimits.PROCESS.check(command);
      IndexView index = new IndexView(store, batch, store.revisions::stamp);
      store.locks.lock(plan.stripes, deadline);
      boolean written = false;
      try (var memory = EmbeddedStore.WORKING_MEMORY.reserve(deadline.remainingNanos())) {
        Result result = command.execute(new TransactionView(plan.byNumber, index, memory));
        boolean isRecorded = receipt == null || record(receipt, command, result, batch);
        if (batch.count() > 0) {
          store.engine.write(batch, durability);
        }
        if (receipt != null && !isRecorded) {
          receipt.keep(result);
        }
        written = true;
        return result;
      } finally {
        index.end();
        if (plan.first != null) {
          plan.first.end(written);
        }
        store.locks.unlock(plan.stripes);
        plan.reportPuts();
      }
    } finally {
      store.batches.release(batch);
    }
  }

  /** Returns false if the disk has no room for the session table and the command adds no data. */
  private static boolean record(
      Receipt receipt, Operation command, Result result, WriteBatch batch) {
    try {
      receipt.addTo(batch, result);
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE || command.addsData()) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public Keyspace keyspace(String name) {
    Arguments.checkKeyspace(name);
    return new EmbeddedKeyspace(store, name, store.options.timeout());
  }

  @Override
  public Response.Transacted commit(Request.Transact request, long nanos) {
    Deadline deadline = new Deadline(store.clock, store.clock.nanos() + Math.max(0, nanos));
    Result result = execute(request, null, store.durability, deadline);
    return (Response.Transacted) result.toResponse(request);
  }

  @Override
  public void pause(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }

  /** A transaction's view of its keyspaces, by number, and the expiry index. Uses one batch. */
  private record TransactionView(
      Map<Integer, LockedView> keyspaces, IndexView index, WorkingMemory.Reservation memory)
      implements WriteView {
    private WriteView of(int keyspace) {
      return keyspace == ExpiryIndex.KEYSPACE
          ? index
          : Objects.requireNonNull(keyspaces.get(keyspace));
    }

    @Override
    public ValueHeader stamp() {
      return of(ExpiryIndex.KEYSPACE).stamp();
    }

    @Override
    public @Nullable StoredEntry find(int keyspace, Bytes key) {
      return of(keyspace).find(keyspace, key);
    }

    @Override
    public boolean has(int keyspace, Bytes key) {
      return of(keyspace).has(keyspace, key);
    }

    @Override
    public void hold(long bytes) {
      WriteLimits.PROCESS.checkRewritten(bytes);
      memory.growTo(bytes);
    }

    @Override
    public boolean hasRoom(int count, long keysAndValues) {
      return true;
    }

    @Override
    public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
      of(keyspace).put(keyspace, key, value, header);
    }

    @Override
    public void remove(int keyspace, Bytes key) {
      of(keyspace).remove(keyspace, key);
    }

    @Override
    public Keys keys(int keyspace, KeyRange range) {
      return of(keyspace).keys(keyspace, range);
    }

    @Override
    public Result.Measured measure(int keyspace, KeyRange range) {
      return of(keyspace).measure(keyspace, range);
    }
  }
}
