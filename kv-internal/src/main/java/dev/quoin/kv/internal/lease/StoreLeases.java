package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Sends the {@link Edit.Lease} requests of one lease to the store. Thread-safe. */
final class StoreLeases {
  /** How long a delayed write of a ticket may still reach the store. */
  private static final Duration LATE_ARRIVAL = Duration.ofMinutes(5);

  private final RunningLease lease;
  private final Store store;
  private final AtomicLong id;
  private volatile boolean queuesSpanShards;

  StoreLeases(RunningLease lease, Store store) {
    this.lease = lease;
    this.store = store;
    this.id = new AtomicLong(newId());
  }

  private long newId() {
    return lease.platform().random().nextLong() >>> 1 | 1;
  }

  /** Returns the lease ID to which new entries are attached. */
  long id() {
    return id.get();
  }

  /** Switches to a new ID after this one expired in a shard. It is still renewed in the others. */
  void retire(long expired) {
    id.compareAndSet(expired, newId());
  }

  /**
   * Returns whether the lease's last wait was in a queue that spans shards. The next wait then
   * starts with an {@link AppendedTicket}. This is only a hint: a wrong value costs extra requests.
   */
  boolean queuesSpanShards() {
    return queuesSpanShards;
  }

  void setQueuesSpanShards(boolean spans) {
    queuesSpanShards = spans;
  }

  /** Returns the lease time in milliseconds, rounded up. */
  long millis() {
    return lease.time().plusNanos(999_999).toMillis();
  }

  /**
   * A transaction that writes an entry owned by lease {@code id}.
   *
   * @param before the requests that precede the write
   * @param otherwise the value to write if a check fails, or null to do nothing then
   */
  record Attachment(
      long id,
      Bytes key,
      List<Check> checks,
      List<Request> before,
      Bytes value,
      @Nullable Bytes otherwise) {}

  /** The result of {@link #attach}. */
  record Attached(ShardLease shard, Response.Transacted done, long sentNanos) {
    /** Returns the result of the first preceding request, which must be an update. */
    long firstNumber() {
      return ((Response.Updated) done.responses().get(0)).number();
    }
  }

  /** Returns null if a check prevented the write, or the ID had expired and is now retired. */
  @Nullable Attached attach(Keyspace keyspace, Attachment write, WaitDeadline deadline) {
    long id = write.id();
    Bytes key = write.key();
    Bytes otherwise = write.otherwise();
    Request.Transact request =
        new Request.Transact(
            write.checks(),
            steps(keyspace.name(), write, write.value()),
            otherwise == null ? List.of() : steps(keyspace.name(), write, otherwise));
    long sent = lease.nanos();
    Response.Transacted done =
        store.call(
            request, Arguments.nanos(deadline.limit(keyspace).timeout()), Decoders.TRANSACTED);
    if (done.failedCheck() != Response.Transacted.SUCCEEDED && otherwise == null) {
      return null;
    }
    long number = lastNumber(done);
    if (number == 0) {
      retire(id);
      return null;
    }
    ShardLease.RecordId recordId = new ShardLease.RecordId(keyspace.name(), id, number);
    ShardLease shard =
        lease.shard(
            recordId, () -> new ShardLease(lease, this, recordId, key, keyspace.timeout(), sent));
    lease.renewed(shard, sent);
    return new Attached(shard, done, sent);
  }

  private List<Request> steps(String keyspace, Attachment write, Bytes value) {
    List<Request> steps = new ArrayList<>(write.before());
    steps.add(new Request.Put(keyspace, write.key(), value, PutOptions.ALWAYS));
    steps.add(
        new Request.Update(
            keyspace, write.key(), new Edit.Lease(Action.ATTACH, write.id(), millis())));
    return steps;
  }

  void put(Keyspace keyspace, Bytes key, Bytes value) {
    WaitDeadline deadline = lease.newDeadline(Duration.ZERO, keyspace.timeout());
    Attached attached = null;
    while (attached == null) {
      lease.checkValid();
      attached =
          attach(keyspace, new Attachment(id(), key, List.of(), List.of(), value, null), deadline);
    }
    attached.shard().addValue(key);
    lease.removeIfEnded(attached.shard());
  }

  long edit(String keyspace, Bytes key, Edit.Lease edit, Duration timeout) {
    return edit(store, request(keyspace, key, edit), timeout);
  }

  private static long edit(Store target, Request request, Duration timeout) {
    return lastNumber(target.call(request, Arguments.nanos(timeout), Decoders.TRANSACTED));
  }

  /** Reads entries in the background. The future's continuations must not block. */
  CompletableFuture<Map<Bytes, Entry>> getAllAsync(
      String keyspace, List<Bytes> keys, Duration timeout) {
    Request request = new Request.GetAll(keyspace, keys, ReadOptions.DEFAULT);
    return store.background().submit(request, Arguments.nanos(timeout), Decoders.ENTRIES);
  }

  /** Like {@link #edit}, for a removal. It finds nothing in a keyspace that was dropped. */
  long remove(String keyspace, Bytes key, Edit.Lease edit, Duration timeout) {
    try {
      return edit(keyspace, key, edit, timeout);
    } catch (KvException e) {
      if (!isDropped(e)) {
        throw e;
      }
      return 0;
    }
  }

  private CompletableFuture<Long> removeAsync(
      String keyspace, Bytes key, Edit.Lease edit, Duration timeout) {
    return editAsync(keyspace, key, edit, timeout)
        .exceptionallyCompose(failure ->
            isDropped(failure)
                ? CompletableFuture.completedFuture(0L)
                : CompletableFuture.failedFuture(failure));
  }

  private static boolean isDropped(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException e && e.code() == ErrorCode.NOT_FOUND;
  }

  CompletableFuture<Long> editAsync(String keyspace, Bytes key, Edit.Lease edit, Duration timeout) {
    // A renewal needs no sync, because a power loss also ends the process that holds the lease.
    Store target = edit.action() == Action.RENEW ? store.unsynced() : store;
    Request request = request(keyspace, key, edit);
    return CompletableFuture.supplyAsync(
        () -> edit(target, request, timeout), lease.platform().scheduler()::executeBlocking);
  }

  private static Request.Transact request(String keyspace, Bytes key, Edit.Lease edit) {
    return new Request.Transact(
        List.of(), List.of(new Request.Update(keyspace, key, edit)), List.of());
  }

  private static long lastNumber(Response.Transacted done) {
    return ((Response.Updated) done.responses().getLast()).number();
  }

  /**
   * Deletes a ticket whose write is in doubt. Otherwise renewals could keep it in the queue
   * forever.
   */
  void abandon(Bytes key, long owner) {
    long untilNanos = lease.nanos() + LATE_ARRIVAL.toNanos();
    cleanUp(
        RunningLease.KEYSPACE,
        key,
        new Edit.Lease(Action.RELEASE, owner, 0),
        Cleanups.BRIEF_WAIT,
        removed -> removed != 0 || untilNanos - lease.nanos() <= 0);
  }

  /** Repeats a removal until its result is final. See {@link Cleanups#run}. */
  void cleanUp(String keyspace, Bytes key, Edit.Lease edit, Duration wait, LongPredicate isFinal) {
    lease
        .cleanups()
        .run(
            wait,
            timeout -> isFinal.test(remove(keyspace, key, edit, timeout)),
            timeout -> removeAsync(keyspace, key, edit, timeout).thenApply(isFinal::test));
  }
}
