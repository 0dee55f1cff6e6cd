package dev.quoin.kv.client.call;

import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the requests that keep a lease, a snapshot or a near cache valid. They are few, small
 * and safe to repeat, and pass every queue of the client so that a burst cannot make them late.
 */
public final class Renewals {
  private Renewals() {}

  public static boolean isRenewal(Request request) {
    Edit.Lease lease = soleLeaseEdit(request);
    if (lease != null) {
      // A renewal for no time ends its lease.
      return lease.action() == Edit.Lease.Action.RENEW && lease.millis() > 0;
    } else if (request instanceof Request.CloseSnapshot close) {
      return SnapshotToken.isRenewal(close);
    }
    RequestType type = request.type();
    // After each renewal, a lease reads the entries of its locks.
    return type == RequestType.REVALIDATE
        || (type == RequestType.GET_ALL && Leases.KEYSPACE.equals(request.keyspace()));
  }

  /** Returns whether a request only deletes an entry of a lease, such as the ticket of a lock. */
  public static boolean isRelease(Request request) {
    Edit.Lease lease = soleLeaseEdit(request);
    return lease != null && lease.action() == Edit.Lease.Action.RELEASE;
  }

  private static Edit.@Nullable Lease soleLeaseEdit(Request request) {
    return request instanceof Request.Transact transact
            && transact.then().size() == 1
            && transact.otherwise().isEmpty()
            && transact.then().get(0) instanceof Request.Update update
            && update.edit() instanceof Edit.Lease lease
        ? lease
        : null;
  }
}
