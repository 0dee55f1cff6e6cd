package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import java.util.List;

/**
 * Makes a shard keep a lease for longer than its holder relies on it.
 *
 * <p>One leader's clock starts a lease, but any node's clock may end it: a change of leader, a
 * split and a cross-shard commit each move a shard's time to another clock. However often that
 * happens, the time gains at most the difference between the slowest and the fastest accepted
 * clock. The node that receives a request adds that difference, so the margin needs no support from
 * clients or replicas, and also protects a lease that is shorter than the skew.
 */
record LeaseMargin(long millis) {
  /** No client asks for more. A longer lease plus the margin could exceed the limit of an edit. */
  private static final long MAX_LEASE_MILLIS = Leases.MAX_TIME.toMillis();

  /** Lengthens the leases that a transaction starts or renews, but not those that it ends. */
  Request.Transact addTo(Request.Transact request) {
    return new Request.Transact(
        request.checks(), addTo(request.then()), addTo(request.otherwise()));
  }

  private List<Request> addTo(List<Request> steps) {
    return steps.stream().map(this::lengthen).toList();
  }

  private Request lengthen(Request step) {
    if (step instanceof Request.Update update
        && update.edit() instanceof Edit.Lease edit
        && edit.millis() > 0
        && edit.millis() <= MAX_LEASE_MILLIS) {
      Edit longer = new Edit.Lease(edit.action(), edit.id(), edit.millis() + millis);
      return new Request.Update(update.keyspace(), update.key(), longer);
    }
    return step;
  }
}
