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
  private final SyncGroup syncGroup;
  private final List<Member> members = new ArrayList<>();
  private final BitSet stripes = StripedLocks.none();
  private long bytes;
  private long earliestNanos;
  private int finished;

  /** The receipt of a write that has begun but is not a member yet. */
  private @Nullable Receipt joining;

  /** The commit in which the members were last staged. */
  private @Nullable Commit commit;

  private final List<Result> results = new ArrayList<>();

  /** The indexes of the members that have put an entry. */
  private final BitSet puts = new BitSet();

  private @Nullable KvException failure;

  WriteGroup(
      EmbeddedStore store, SessionTable sessions, KeyspaceTable keyspace, SyncGroup syncGroup) {
    this.syncGroup = syncGroup;
    this.store = store;
    this.sessions = sessions;
    this.keyspace = keyspace;
  }

  /**
   * Adds a write, unless it must run after this group. An invalid, late or repeated write is not
   * added either, so that running it alone produces its response.
   *
   * @param nowNanos the time on the store's clock
   */
  boolean add(RequestContext context, Request request, long nowNanos) {
    if (bytes >= MAX_BYTES
        || !request.isKeyWrite()
        || !keyspace.route().name().equals(request.keyspace())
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
      var _ = Commit.run(store, stripes, syncGroup, deadline, this::stage);
    } catch (KvException e) {
      failure = e;
    }
  }

  private List<Result> stage(Commit next) {
    commit = next;
    results.clear();
    for (Member member : members) {
      int before = next.changes().puts();
      Result result = next.stage(member.operation, member.receipt);
      puts.set(results.size(), next.changes().puts() > before);
      results.add(result);
    }
    return results;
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
    if (failure == null) {
      return results.get(index);
    }
    if (commit != null && commit.changes().hasReachedEngine()) {
      if (commit.wroteAllButPuts() && !puts.get(index)) {
        return results.get(index);
      } else if (failure.code() != ErrorCode.NO_SPACE || failure.outcome() != Outcome.NOT_APPLIED) {
        throw failure;
      }
    }
    // The failure may concern only other members: an entry is damaged, or an index at its memory
    // limit rejects new keys.
    Member member = members.get(index);
    return store.writes.execute(member.request, member.receipt, syncGroup, member.deadline);
  }
}
