package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Invariants;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

  /** Counts the writes of a lease on its waiter's thread, which exclude its regular renewals. */
  final class Waiter extends ForwardingStore {
    final Lease lease;
    private final List<Hold> later = new ArrayList<>();
    private @Nullable Thread thread;
    private int writes;
    private long placedAfter = Long.MAX_VALUE;
    private boolean isOvertaken;
    private boolean hasFailedWrite;

    private Waiter(Kv client, Duration leaseTime) {
      super(ClusterDriver.storeOf(client));
      this.lease = Leases.begin(client, this, ClusterDriver.platformOf(client), leaseTime);
    }

    /** Runs a call that must neither overtake nor be overtaken. */
    Hold check(Supplier<Hold> call) {
      thread = Thread.currentThread();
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
    public Response execute(Request request, long nanos) {
      if (!Thread.currentThread().equals(thread)) {
        return super.execute(request, nanos);
      }
      try {
        Response done = super.execute(request, nanos);
        if (++writes == kind.writesToJoin) {
          placedAfter = calls;
        }
        return done;
      } catch (KvException e) {
        hasFailedWrite = true;
        throw e;
      }
    }
  }
}
