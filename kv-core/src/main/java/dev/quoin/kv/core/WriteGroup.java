package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.session.Attempt;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.core.session.SessionTable;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Single-key writes to distinct keys of one keyspace, which reach the engine as one batch. Each
 * keeps its own condition, version and session record. Not thread-safe.
 */
final class WriteGroup {

  /** The total size of requests at which no further write joins. */
  private static final int MAX_BYTES = 1 << 20;

  /** A write of the group. {@code receipt} is null without a session. */
  private record Member(
      Request request, Operation.OnKey operation, @Nullable Receipt receipt, Deadline deadline) {}

  private final EmbeddedStore store;
  private final SessionTable sessions;
  private final KeyspaceTable keyspace;
  private final KeyspaceWrites writes;
  private final List<Member> members = new ArrayList<>();
  private final BitSet stripes = StripedLocks.none();
  private long bytes;
  private long earliestNanos;
  private int finished;

  /** The receipt of a write that has begun but is not a member yet. */
  private @Nullable Receipt joining;

  /** The result of each member, or null if the members must run one by one. */
  private @Nullable List<Result> results;

  private @Nullable KvException failure;

  /** Whether the deletions were written although the whole batch did not fit on the disk. */
  private boolean wroteDeletions;

  WriteGroup(
      EmbeddedStore store, SessionTable sessions, KeyspaceTable keyspace, KeyspaceWrites writes) {
    this.store = store;
    this.sessions = sessions;
    this.keyspace = keyspace;
    this.writes = writes;
  }

  /**
   * Adds a write, unless it must run after this group. An invalid, late or repeated write is not
   * added either, so that running it alone produces its response.
   *
   * @param nowNanos the time on the store's clock
   */
  boolean add(RequestContext context, Request request, long nowNanos) {
    if (bytes >= MAX_BYTES
        || !RequestType.isKeyWrite(request)
        || !writes.name().equals(request.keyspace())
        || context.remainingNanos(nowNanos) <= 0) {
      return false;
    }
    Operation.OnKey operation;
    try {
      operation = (Operation.OnKey) Operation.of(keyspace.route(), request, 0);
    } catch (KvException invalid) {
      return false;
    }
    int stripe = StripedLocks.stripe(operation.keyspace(), operation.key());
    if (stripes.get(stripe)
        && members.stream().anyMatch(member -> member.operation.key().equals(operation.key()))) {
      return false;
    }
    Receipt receipt = null;
    if (context.session() != RequestContext.NO_SESSION) {
      receipt = sessions.tryBegin(context, nowNanos);
      if (receipt == null) {
        return false;
      }
      joining = receipt;
    }
    if (members.isEmpty() || context.deadlineNanos() - earliestNanos < 0) {
      earliestNanos = context.deadlineNanos();
    }
    stripes.set(stripe);
    bytes += request.bytes();
    members.add(
        new Member(
            request, operation, receipt, new Deadline(store.clock, context.deadlineNanos())));
    joining = null;
    return true;
  }

  /** Writes the batch. The caller must then finish or abandon every member. */
  void write() {
    try {
      Deadline deadline = new Deadline(store.clock, earliestNanos);
      store.expiries.keepUp(deadline);
      store.evictions.keepUp(keyspace, deadline);
      WriteBatch batch = store.batches.acquire();
      try {
        write(batch, deadline);
      } finally {
        store.batches.release(batch);
      }
    } catch (KvException e) {
      // Before the engine write, the failure may concern only one member, such as a damaged entry.
      failure = results == null ? null : e;
    }
  }

  private void write(WriteBatch batch, Deadline deadline) {
    LockedView view = new LockedView(store, keyspace, writes.durability(), batch);
    store.locks.lock(stripes, deadline);
    boolean written = false;
    try {
      results = stage(view, batch);
      try {
        writes.write(batch);
        written = true;
      } catch (KvException e) {
        if (e.code() == ErrorCode.NO_SPACE) {
          writes.writeDeletions(view, batch);
          wroteDeletions = true;
        }
        throw e;
      }
    } finally {
      view.end(written);
      store.locks.unlock(stripes);
    }
  }

  private List<Result> stage(LockedView view, WriteBatch batch) {
    List<Result> staged = new ArrayList<>(members.size());
    for (Member member : members) {
      Result result = member.operation.execute(view);
      if (member.receipt != null) {
        member.receipt.addTo(batch, result);
      }
      staged.add(result);
    }
    return staged;
  }

  /** Returns the attempt of the next member, or throws its failure. */
  Attempt finishNext() {
    int index = finished;
    Function<Receipt, Result> write = same -> result(index);
    finished++;
    Receipt receipt = members.get(index).receipt;
    return receipt == null ? Attempt.of(result(index)) : sessions.finish(receipt, write);
  }

  /** Fails the unfinished members after a defect, so that no retry waits for them. */
  void abandon(Throwable defect) {
    if (joining != null) {
      joining.abandon(defect);
    }
    for (int i = finished; i < members.size(); i++) {
      Receipt receipt = members.get(i).receipt;
      if (receipt != null) {
        receipt.abandon(defect);
      }
    }
  }

  private Result result(int index) {
    Member member = members.get(index);
    if (failure == null) {
      return results != null
          ? results.get(index)
          : writes.execute(member.request, member.receipt, member.deadline);
    }
    if (results == null || !wroteDeletions) {
      throw failure;
    }
    if (KeyspaceWrites.needsSpace(member.operation.addsData(), results.get(index))) {
      if (failure.outcome() != Outcome.NOT_APPLIED) {
        throw failure;
      }
      // Alone it may fit: an index at its memory limit rejects only new keys.
      return writes.execute(member.request, member.receipt, member.deadline);
    }
    if (member.receipt != null) {
      member.receipt.keep(results.get(index));
    }
    return results.get(index);
  }
}
