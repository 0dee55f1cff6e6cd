package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.transaction.TransactionalStore;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Invariants;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks that a queue serves its waiters in the order of arrival. A waiter has its place once the
 * store has answered a fixed number of its writes. Calls that begin later must then leave a permit
 * for it, unless one of its writes fails or it gives up.
 */
final class ArrivalOrder {
  private final Invariants invariants;
  private final LockClient.Kind kind;
  private final List<Waiter> waiters = new ArrayList<>();
  private long calls;

  ArrivalOrder(World world, LockClient.Kind kind) {
    this.invariants = world.invariants();
    this.kind = kind;
  }

  /** Starts the lease of one thread, whose waits can then be checked. */
  Waiter waiter(Kv client, Duration leaseTime) {
    Waiter waiter = new Waiter(client, leaseTime);
    waiters.add(waiter);
    return waiter;
  }

  /** Runs a call that must not overtake the waiters. */
  Hold arrive(Supplier<Hold> call) {
    long number = ++calls;
    Hold hold = call.get();
    waiters.forEach(waiter -> waiter.granted(number, hold));
    return hold;
  }

  /** Counts the blocking writes of a lease, which exclude its regular renewals. */
  final class Waiter implements TransactionalStore {
    final Lease lease;
    private final TransactionalStore store;
    private final List<Hold> later = new ArrayList<>();
    private int writes;
    private long placedAfter = Long.MAX_VALUE;
    private boolean isOvertaken;
    private boolean hasFailedWrite;

    private Waiter(Kv client, Duration leaseTime) {
      this.store = ClusterDriver.storeOf(client);
      this.lease = Leases.begin(client, this, ClusterDriver.platformOf(client), leaseTime);
    }

    /** Runs a call that must neither overtake nor be overtaken. */
    Hold check(Supplier<Hold> call) {
      writes = 0;
      placedAfter = Long.MAX_VALUE;
      isOvertaken = false;
      hasFailedWrite = false;
      later.clear();
      Hold hold = arrive(call);
      if (isOvertaken && !hasFailedWrite) {
        invariants.broken(
            "later calls overtook the waiter for %s with token %s".formatted(kind, hold.token()),
            null);
      }
      return hold;
    }

    private void granted(long call, Hold hold) {
      if (call > placedAfter) {
        later.removeIf(each -> !each.isValid());
        later.add(hold);
        isOvertaken |= later.size() >= kind.permits;
      }
    }

    @Override
    public Response.Transacted commit(Request.Transact request, long nanos) {
      try {
        Response.Transacted done = store.commit(request, nanos);
        if (++writes == kind.writesToJoin) {
          placedAfter = calls;
        }
        return done;
      } catch (KvException e) {
        hasFailedWrite = true;
        throw e;
      }
    }

    @Override
    public CompletableFuture<Response.Transacted> commitAsync(
        Request.Transact request, long nanos, Scheduler scheduler) {
      return store.commitAsync(request, nanos, scheduler);
    }

    @Override
    public Keyspace keyspace(String name) {
      return store.keyspace(name);
    }

    @Override
    public void pause(Duration time) {
      store.pause(time);
    }
  }
}
