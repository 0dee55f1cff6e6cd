package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.PrepareMode;
import dev.quoin.kv.core.operation.ReadWriteSet;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.TransactionSteps;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * One group's state in two-phase commits. A prepared transaction locks its keys until it is
 * resolved: other commands cannot write the keys that it read, and cannot read or write the keys
 * that it will write.
 *
 * <p>Only the applying thread changes this state, together with the {@link TransactionRecords}.
 * Readers see a lock from before its log entry counts as applied until after the transaction's
 * effect is in the engine.
 */
final class PreparedTransactions {
  /** The maximum number of obsolete abort records that one command deletes. */
  private static final int MAX_PURGED = 16;

  private final ConcurrentSkipListMap<TransactionId, Decision> decisions =
      new ConcurrentSkipListMap<>();

  /** The prepared transactions whose record has two parts. */
  private final Set<TransactionId> continued = new HashSet<>();

  /** The transactions that the current log entry has resolved. */
  private final Set<TransactionId> resolved = new HashSet<>();

  /**
   * The transactions that commands see. One that is resolved stays until the end of its log entry,
   * as in earlier releases, and no longer, or effects would depend on when the engine is written.
   */
  private final List<Held> held = new ArrayList<>();

  /** The locks that other threads see: {@link #held}, and those whose effect is not yet written. */
  private volatile List<Held> visible = List.of();

  private volatile long lastLockIndex;

  PreparedTransactions(StorageEngine engine, @Nullable Table table) {
    if (table == null) {
      return;
    }

    try (Cursor cursor = engine.scan(table, ScanRange.all())) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        if (TransactionRecords.isDecision(key)) {
          decisions.put(
              TransactionRecords.id(key), TransactionRecords.decision(key, cursor.value()));
        } else if (!TransactionRecords.isContinuation(key)) {
          TransactionId id = TransactionRecords.id(key);
          Bytes rest = engine.get(table, TransactionRecords.continuationKey(id));
          held.add(
              TransactionRecords.held(
                  key, rest == null ? cursor.value() : cursor.value().concat(rest)));
          if (rest != null) {
            continued.add(id);
          }
        }
      }
    }
    visible = List.copyOf(held);
  }

  // Methods for any thread.

  long lastLockIndex() {
    return lastLockIndex;
  }

  List<Held> visible() {
    return visible;
  }

  long bytes() {
    long bytes = 0;
    for (Held each : visible) {
      bytes += each.bytes();
    }
    return bytes;
  }

  boolean isLocked(ReadWriteSet keys, long now) {
    for (Held each : visible) {
      if (each.blocks(keys, now)) {
        return true;
      }
    }
    return false;
  }

  @Nullable Held find(TransactionId id) {
    return find(visible, id);
  }

  private static @Nullable Held find(List<Held> all, TransactionId id) {
    for (Held each : all) {
      if (each.prepared().id().equals(id)) {
        return each;
      }
    }
    return null;
  }

  /** Returns the transactions prepared before a hybrid time, each with its deciding group. */
  Map<TransactionId, Long> preparedBefore(long hybridTime) {
    if (visible.isEmpty()) {
      return Map.of();
    }
    Map<TransactionId, Long> result = new TreeMap<>();
    for (Held each : visible) {
      if (each.since() < hybridTime) {
        result.put(each.prepared().id(), each.prepared().decider());
      }
    }
    return result;
  }

  /** Returns the commits decided here before a hybrid time, which other groups must still learn. */
  Map<TransactionId, Decision> decidedBefore(long hybridTime) {
    if (decisions.isEmpty()) {
      return Map.of();
    }
    Map<TransactionId, Decision> result = new TreeMap<>();
    decisions.forEach((id, decision) -> {
      if (decision.time() != 0 && decision.time() < hybridTime) {
        result.put(id, decision);
      }
    });
    return result;
  }

  // Methods for the applying thread.

  /** Returns the number of transactions that are prepared and not resolved. */
  int prepared() {
    return held.size() - resolved.size();
  }

  /** Returns whether a command has to wait for a transaction. */
  boolean isLocked(Command command, long now) {
    return !held.isEmpty() && conflicts(ReadWriteSet.of(command), null, now);
  }

  /** Returns whether a key is locked, so that its entry must be kept even if it has expired. */
  boolean isLocked(int keyspace, Bytes key) {
    return held.stream().anyMatch(each -> each.keys().contains(keyspace, key));
  }

  /**
   * Returns whether a transaction may rely on an entry or lease that has expired by {@code now}.
   */
  boolean holdsExpired(long now) {
    return held.stream().anyMatch(each -> each.holdsExpired(now));
  }

  private boolean conflicts(ReadWriteSet keys, @Nullable TransactionId except, long now) {
    for (Held each : held) {
      TransactionId id = each.prepared().id();
      if (!id.equals(except) && !resolved.contains(id) && each.blocks(keys, now)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether each exact prepare could still commit if its changed keys took room too. */
  boolean allowsTracking(Overlay overlay) {
    boolean allFit = true;
    overlay.trackChanges(true);
    for (Held each : held) {
      if (each.prepared().mode().isExact() && !resolved.contains(each.prepared().id())) {
        overlay.beginCommand(overlay.stamp(), each.since());
        allFit &=
            !(TransactionSteps.runPrepared(each.prepared(), each.since(), overlay, false)
                instanceof Result.Refused);
      }
    }
    overlay.trackChanges(false);
    return allFit;
  }

  /** Called after the last command of a log entry. */
  void endEntry() {
    if (!resolved.isEmpty()) {
      held.removeIf(each -> resolved.contains(each.prepared().id()));
      resolved.clear();
    }
  }

  /** Lets readers pass the locks of resolved transactions, once their effect is in the engine. */
  void written() {
    if (visible.size() != held.size()) {
      visible = List.copyOf(held);
    }
  }

  /** Executes a step of a two-phase commit at {@code now}, the hybrid time of the log entry. */
  Result execute(Command.TwoPhase command, long now, Overlay overlay) {
    purgeObsoleteAborts(now, overlay);
    if (command instanceof Command.Prepare prepare) {
      return prepare(prepare, now, overlay);
    } else if (command instanceof Command.Decide decide) {
      return decide(decide, now, overlay);
    } else if (command instanceof Command.Decline decline) {
      return new Result.Transacted(decline.failedCheck(), List.of());
    } else if (command instanceof Command.Abort abort) {
      return abort(abort.id(), now, overlay);
    } else if (command instanceof Command.Resolve resolve) {
      return resolve(resolve, overlay);
    }
    TransactionId id = ((Command.Forget) command).id();
    if (decisions.remove(id) != null) {
      overlay.transaction(TransactionRecords.decisionKey(id), null);
    }
    return new Result.Done();
  }

  private Result prepare(Command.Prepare prepare, long now, Overlay overlay) {
    TransactionId id = prepare.id();
    PrepareMode mode = prepare.mode();
    Held earlier = find(held, id);
    boolean replaces = mode == PrepareMode.AS_OF;
    if (now > id.notAfter() || (replaces && (earlier == null || resolved.contains(id)))) {
      return new Result.Aborted();
    }
    if (!held.isEmpty() && conflicts(ReadWriteSet.of(prepare), id, now)) {
      return new Result.Locked();
    }
    long time = replaces ? prepare.asOf() : now;
    ValueHeader stamp = overlay.stamp();
    overlay.beginCommand(new ValueHeader(stamp.index(), stamp.ordinal(), time, ValueHeader.NEVER));
    Result result =
        mode == PrepareMode.LOCK
            ? new Result.Transacted(Result.Transacted.ALL_HOLD, List.of())
            : TransactionSteps.runIf(prepare.checks(), prepare.steps(), overlay, false);
    if (!(result instanceof Result.Transacted done)
        || done.failedCheck() != Result.Transacted.ALL_HOLD) {
      return result;
    }
    long until = mode == PrepareMode.BOUNDED ? overlay.firstEndMillis() : Result.Prepared.FOREVER;
    if (earlier == null || replaces) {
      Bytes command = CommandCodec.encode(Submission.of(prepare));
      Held fresh = Held.of(command, time, until, earlier == null ? stamp.index() : earlier.index());
      List<Held> more = new ArrayList<>(visible);
      if (earlier != null) {
        held.remove(earlier);
        more.remove(earlier);
      }
      held.add(fresh);
      more.add(fresh);
      visible = more;
      lastLockIndex = stamp.index();
      save(id, TransactionRecords.encode(fresh, command), overlay);
    }
    return mode == PrepareMode.PLAIN ? result : new Result.Prepared(time, done, until);
  }

  private void save(TransactionId id, Bytes record, Overlay overlay) {
    int end = Math.min(record.length(), overlay.maxRecordBytes());
    overlay.transaction(TransactionRecords.preparedKey(id), record.slice(0, end));
    if (end < record.length()) {
      continued.add(id);
      overlay.transaction(
          TransactionRecords.continuationKey(id), record.slice(end, record.length()));
    } else if (continued.remove(id)) {
      overlay.transaction(TransactionRecords.continuationKey(id), null);
    }
  }

  private Result decide(Command.Decide decide, long now, Overlay overlay) {
    TransactionId id = decide.id();
    if (now > id.notAfter() || decisions.containsKey(id)) {
      return new Result.Aborted();
    }
    if (!held.isEmpty() && conflicts(ReadWriteSet.of(decide), null, now)) {
      return new Result.Locked();
    }
    Result result = TransactionSteps.runIf(decide.checks(), decide.steps(), overlay, true);
    if (!(result instanceof Result.Transacted done)
        || done.failedCheck() != Result.Transacted.ALL_HOLD) {
      // Record the abort: a duplicate of this command may arrive after other groups have unlocked.
      put(id, Decision.ABORTED, overlay);
      return result;
    }
    put(id, new Decision(now, decide.others()), overlay);
    List<Result> results = new ArrayList<>(decide.results());
    for (int i = 0; i < decide.places().size(); i++) {
      results.set(decide.places().get(i), done.results().get(i));
    }
    return new Result.Decided(id, now, new Result.Transacted(decide.failedCheck(), results));
  }

  /** Aborts an undecided transaction. The record stops a late Decide until the id has expired. */
  private Result abort(TransactionId id, long now, Overlay overlay) {
    Decision known = decisions.get(id);
    if (known == null && now <= id.notAfter()) {
      put(id, Decision.ABORTED, overlay);
    }
    return known == null || known.time() == 0
        ? new Result.Aborted()
        : new Result.Decided(
            id, known.time(), new Result.Transacted(Result.Transacted.ALL_HOLD, List.of()));
  }

  private void put(TransactionId id, Decision decision, Overlay overlay) {
    decisions.put(id, decision);
    overlay.transaction(
        TransactionRecords.decisionKey(id), TransactionRecords.encode(id, decision));
  }

  /** Deletes the abort records of transactions that can no longer commit anyway. */
  private void purgeObsoleteAborts(long now, Overlay overlay) {
    int purged = 0;
    for (Map.Entry<TransactionId, Decision> each : decisions.entrySet()) {
      if (each.getKey().notAfter() >= now || purged == MAX_PURGED) {
        return;
      }
      if (each.getValue().time() == 0) {
        decisions.remove(each.getKey());
        overlay.transaction(TransactionRecords.decisionKey(each.getKey()), null);
        purged++;
      }
    }
  }

  /**
   * Executes or discards the prepared steps. Expiry is evaluated as of the prepare, and the locks
   * ensure that the keys have not changed since.
   */
  private Result resolve(Command.Resolve resolve, Overlay overlay) {
    Held found = find(held, resolve.id());
    if (found == null || resolved.contains(resolve.id())) {
      return new Result.Done();
    }
    if (resolve.time() != 0) {
      ValueHeader stamp = overlay.stamp();
      overlay.beginCommand(
          new ValueHeader(stamp.index(), stamp.ordinal(), resolve.time(), ValueHeader.NEVER),
          found.since());
      Result result = TransactionSteps.runPrepared(found.prepared(), found.since(), overlay, true);
      if (result instanceof Result.Refused) {
        // The steps do not fit in this log entry; a retry in a later one will.
        return new Result.Locked();
      }
    }
    resolved.add(resolve.id());
    if (found.prepared().steps().isEmpty()) {
      // A snapshot that still sees its lock must not contain the writes that follow.
      visible =
          visible.stream().filter(each -> !each.prepared().id().equals(resolve.id())).toList();
    }
    overlay.transaction(TransactionRecords.preparedKey(resolve.id()), null);
    if (continued.remove(resolve.id())) {
      overlay.transaction(TransactionRecords.continuationKey(resolve.id()), null);
    }
    return new Result.Done();
  }
}
