package dev.quoin.kv.spi.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transaction.TransactionalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A lease's requests to a store that keeps leases. See {@link Edit.Lease}. Thread-safe. */
final class StoreLeases {
  /** For how long a ticket in doubt may still arrive at the store. */
  private static final Duration LATE_ARRIVAL = Duration.ofMinutes(5);

  /** A ticket that may exist, although no caller wants it. */
  private record Orphan(Bytes key, long id, long untilNanos) {}

  private final RunningLease lease;
  private final TransactionalStore store;
  private final AtomicLong id;
  private final Queue<Orphan> orphans = new ConcurrentLinkedQueue<>();

  StoreLeases(RunningLease lease, TransactionalStore store) {
    this.lease = lease;
    this.store = store;
    this.id = new AtomicLong(newId());
  }

  private long newId() {
    return lease.platform().random().nextLong() >>> 1 | 1;
  }

  /** Returns the id under which new entries are attached. */
  long id() {
    return id.get();
  }

  /** Stops using an id that has expired in some shard. Other shards keep renewing it. */
  void retire(long expired) {
    id.compareAndSet(expired, newId());
  }

  /** Returns the lease's time, rounded up. */
  long millis() {
    return lease.time().plusNanos(999_999).toMillis();
  }

  /**
   * What a transaction that attached an entry came to.
   *
   * @param responses those of the parts before the write
   */
  record Attached(ShardLease shard, List<Response> responses) {}

  /**
   * Writes an entry that lease {@code id} owns, in one transaction with checks and other parts.
   *
   * @return null if a check failed, or if the id had expired and was retired
   */
  @Nullable Attached attach(
      long id,
      Keyspace keyspace,
      Bytes key,
      Bytes value,
      List<Check> checks,
      List<Request> before) {
    List<Request> parts = new ArrayList<>(before);
    parts.add(new Request.Put(keyspace.name(), key, value, PutOptions.ALWAYS));
    parts.add(
        new Request.Update(keyspace.name(), key, new Edit.Lease(Action.ATTACH, id, millis())));
    long sent = lease.nanos();
    Response.Transacted done =
        store.commit(
            new Request.Transact(checks, parts, List.of()), Arguments.nanos(keyspace.timeout()));
    if (done.failedCheck() != Response.Transacted.SUCCEEDED) {
      return null;
    }
    long number = lastNumber(done);
    if (number == 0) {
      retire(id);
      return null;
    }
    ShardLease.Place place = new ShardLease.Place(keyspace.name(), id, number);
    ShardLease shard = lease.shard(place, () -> new ShardLease(lease, this, place, key, sent));
    lease.renewed(shard, sent);
    return new Attached(shard, done.responses());
  }

  void put(Keyspace keyspace, Bytes key, Bytes value) {
    Attached attached = null;
    while (attached == null) {
      lease.checkValid();
      attached = attach(id(), keyspace, key, value, List.of(), List.of());
    }
    attached.shard().addValue(key);
    lease.removeIfEnded(attached.shard());
  }

  long edit(String keyspace, Bytes key, Edit.Lease edit, Duration timeout) {
    return lastNumber(store.commit(request(keyspace, key, edit), Arguments.nanos(timeout)));
  }

  CompletableFuture<Long> editAsync(String keyspace, Bytes key, Edit.Lease edit, Duration timeout) {
    return store
        .commitAsync(
            request(keyspace, key, edit), Arguments.nanos(timeout), lease.platform().scheduler())
        .thenApply(StoreLeases::lastNumber);
  }

  private static Request.Transact request(String keyspace, Bytes key, Edit.Lease edit) {
    return new Request.Transact(
        List.of(), List.of(new Request.Update(keyspace, key, edit)), List.of());
  }

  private static long lastNumber(Response.Transacted done) {
    return ((Response.Updated) done.responses().get(done.responses().size() - 1)).number();
  }

  /**
   * Has a ticket removed in the background. Renewals would otherwise keep it in the queue for ever.
   */
  void abandon(Bytes key, long owner) {
    orphans.add(new Orphan(key, owner, lease.nanos() + LATE_ARRIVAL.toNanos()));
  }

  /** Tries once to remove each abandoned ticket. Does not block. */
  void releaseOrphans(Duration timeout) {
    for (int left = orphans.size(); left > 0; left--) {
      Orphan orphan = orphans.poll();
      if (orphan == null) {
        return;
      }
      var unused =
          editAsync(
                  Leases.KEYSPACE,
                  orphan.key(),
                  new Edit.Lease(Action.RELEASE, orphan.id(), 0),
                  timeout)
              .whenComplete(
                  (removed, failure) -> {
                    if (failure != null
                        || (removed == 0 && orphan.untilNanos() - lease.nanos() > 0)) {
                      orphans.add(orphan);
                    }
                  });
    }
  }
}
