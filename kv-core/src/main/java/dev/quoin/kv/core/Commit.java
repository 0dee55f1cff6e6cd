package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Exchange;
import dev.quoin.kv.core.operation.ExpireOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One atomic write to an embedded store. Every change of an entry or of the expiry index goes
 * through this class, which locks the keys, stages the changes in a {@link LockedView}, writes them
 * with their session records, and unlocks the keys. It then waits until they are durable; see
 * {@link PendingSyncs}. Not thread-safe.
 *
 * <p>A write obtains its revision under the locks, so the versions of a key become visible in
 * increasing order.
 *
 * <p><b>On a full disk</b>, an operation fails only if it puts an entry and is no {@link Exchange}.
 * The changes of those without a put are written again without their session records, whose results
 * stay in memory. Those operations are not executed again, because the failed write may already
 * have deleted their keys.
 */
final class Commit {
  /** The session record of an operation that puts no entry. */
  private record Deferrable(Receipt receipt, Result result) {}

  private final EmbeddedStore store;
  private final BitSet stripes;
  private final @Nullable SyncGroup group;
  private final StagedChanges changes;
  private final LockedView view;

  /** Null until an operation has put no entry. */
  private @Nullable List<Deferrable> deferrable;

  /** The operation that {@link #stageAlone} has staged. */
  private @Nullable Operation alone;

  private boolean wroteAllButPuts;

  /** Whether the engine has synced this write, and with it all earlier ones. */
  private boolean isDurable;

  /** The last write on which the outcome depends: this one, or else an earlier one of its keys. */
  private long ticket = PendingSyncs.NONE;

  private Commit(
      EmbeddedStore store, BitSet stripes, @Nullable SyncGroup group, Deadline deadline) {
    this.store = store;
    this.stripes = stripes;
    this.group = group;
    this.changes = new StagedChanges(store);
    this.view = new LockedView(store, changes, stripes, deadline);
  }

  /**
   * Commits what {@code work} stages while the stripes are locked, and returns its result.
   *
   * @param group waits for the disk instead of this method; null for a commit by itself
   * @param work runs again, on a new commit, if it has read a lease whose stripe was not locked
   */
  static <T> T run(
      EmbeddedStore store,
      BitSet stripes,
      @Nullable SyncGroup group,
      Deadline deadline,
      Function<Commit, T> work) {
    Durability durability = store.syncs.begin(group);
    BitSet held = stripes;
    while (true) {
      Commit commit = new Commit(store, held, group, deadline);
      T result;
      try {
        result = commit.runLocked(durability, deadline, work);
      } catch (RuntimeException | Error e) {
        // A refusal, such as that of an increment, may also depend on what the commit has read.
        store.syncs.end(group, commit.ticket, commit.changes.mayBeInEngine(), e);
        throw e;
      }
      held = commit.view.neededStripes();
      if (held == null) {
        store.syncs.end(group, commit.ticket, commit.changes.mayBeInEngine(), null);
        return result;
      }
    }
  }

  private <T> T runLocked(Durability durability, Deadline deadline, Function<Commit, T> work) {
    store.locks.lock(stripes, deadline);
    try {
      T result = work.apply(this);
      if (view.neededStripes() == null) {
        write(durability);
        isDurable = durability == Durability.SYNC && changes.mayBeInEngine();
      }
      return result;
    } finally {
      try {
        end();
      } finally {
        store.locks.unlock(stripes);
      }
    }
  }

  /** Commits nothing, and so waits only for the earlier writes to some stripes. */
  static void awaitEarlier(
      EmbeddedStore store, BitSet stripes, @Nullable SyncGroup group, Deadline deadline) {
    if (store.durability == Durability.SYNC) {
      var _ = run(store, stripes, group, deadline, commit -> true);
    }
  }

  /** Like {@link #run}, for the store's own cleanup, which no caller waits to be durable. */
  static void runUnsynced(
      EmbeddedStore store, BitSet stripes, Deadline deadline, Consumer<LockedView> work) {
    var _ =
        run(
            store,
            stripes,
            store.cleanup,
            deadline,
            commit -> {
              work.accept(commit.view);
              return true;
            });
  }

  /**
   * Commits an unconditional put without an expiry or a session, waiting up to {@code nanos} for
   * the key's lock. The most frequent write reads nothing, and so needs neither a view nor a batch.
   */
  static Version put(
      EmbeddedStore store,
      KeyspaceTable keyspace,
      Bytes key,
      Bytes value,
      @Nullable SyncGroup group,
      long nanos) {
    int stripe = StripedLocks.stripe(keyspace.route().number(), key);
    Durability durability = store.syncs.begin(group);
    WriteFeed.Write feedWrite = null;
    Throwable failure = null;
    long ticket = PendingSyncs.NONE;
    ReentrantLock lock = store.locks.lock(stripe, nanos);
    try {
      feedWrite = store.feed.begin();
      long revision = store.revisions.next();
      long timestamp = store.revisions.timestamp();
      if (feedWrite != null) {
        feedWrite.put(
            keyspace, key, value, new ValueHeader(revision, 0, timestamp, ValueHeader.NEVER));
      }
      Bytes head = ValueHeader.encode(revision, 0, timestamp, ValueHeader.NEVER, key, value);
      store.engine.put(keyspace.table(), key, head, value, durability);
      return new Version(revision, 0);
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    } finally {
      try {
        boolean isSettled =
            failure == null
                ? durability == Durability.SYNC
                : failure instanceof KvException known && known.outcome() == Outcome.NOT_APPLIED;
        if (!isSettled) {
          ticket = store.syncs.add(stripe);
        }
        if (feedWrite != null) {
          feedWrite.end(failure == null, ticketForWatches(group, ticket));
        }
        store.evictions.written(keyspace, 1, (long) key.length() + value.length());
      } finally {
        lock.unlock();
      }
      store.syncs.end(group, ticket, true, failure);
    }
  }

  /** No sync follows cleanup, so watches cannot wait for one. */
  private static long ticketForWatches(@Nullable SyncGroup group, long ticket) {
    return group != null && group.isCleanup() ? PendingSyncs.NONE : ticket;
  }

  LockedView view() {
    return view;
  }

  StagedChanges changes() {
    return changes;
  }

  /** Like {@link #stage}, for the only operation of this commit. */
  Result stageAlone(Operation operation, @Nullable Receipt receipt) {
    if (receipt == null && operation.changesOneRecord()) {
      changes.expectOneRecord();
    }
    alone = operation;
    Result result = stage(operation, receipt);
    if (changes.puts() > 0 && putsOnlyExpiries(operation)) {
      changes.batch().markAsExpiryChange();
    }
    return result;
  }

  private static boolean putsOnlyExpiries(Operation operation) {
    return operation instanceof TransactOperation transaction
        ? transaction.then().stream().allMatch(Commit::putsOnlyExpiries)
            && transaction.otherwise().stream().allMatch(Commit::putsOnlyExpiries)
        : operation instanceof ExpireOperation || !operation.addsData();
  }

  /**
   * Executes an operation at an instant of its own. It does not see the changes of earlier ones.
   *
   * @param receipt stores the result in the same batch as the effect; null without a session
   */
  Result stage(Operation operation, @Nullable Receipt receipt) {
    int puts = changes.puts();
    view.beginOperation();
    Result result = operation.execute(view);
    if (changes.puts() == puts) {
      return recordWithoutPut(result, receipt);
    } else if (receipt != null) {
      receipt.addTo(changes.batch(), result);
    }
    return result;
  }

  /** Records the result of an operation that has put no entry, and returns it. */
  Result recordWithoutPut(Result result, @Nullable Receipt receipt) {
    if (deferrable == null) {
      deferrable = new ArrayList<>();
    }
    if (receipt != null) {
      deferrable.add(new Deferrable(receipt, result));
    }
    return result;
  }

  private void write(Durability durability) {
    view.finishReading();
    try {
      if (deferrable != null) {
        deferrable.forEach(each -> each.receipt.addTo(changes.batch(), each.result));
      }
      changes.write(durability);
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      } else if (deferrable == null) {
        writeAsExchange(durability, e);
        return;
      }
      writeAllButPuts(deferrable, durability, e);
      if (changes.puts() > 0) {
        throw e;
      }
    }
  }

  /** Repeats a rejected write if it is an {@link Exchange}, and otherwise throws the rejection. */
  private void writeAsExchange(Durability durability, KvException rejection) {
    Exchange exchange =
        alone == null || rejection.outcome() != Outcome.NOT_APPLIED ? null : Exchange.of(alone);
    if (exchange == null || !exchange.addsNoKey(this::isStored)) {
      throw rejection;
    }
    // These open a part of the engine's reserves of memory and of disk space.
    changes.batch().markAsRestored();
    changes.batch().markAsExpiryChange();
    changes.write(durability);
  }

  private boolean isStored(Exchange.Key key) {
    KeyspaceTable keyspace = store.directory.find(key.keyspace());
    return keyspace != null && store.engine.get(keyspace.table(), key.key()) != null;
  }

  private void writeAllButPuts(List<Deferrable> records, Durability durability, KvException first) {
    try {
      changes.writeAllButPuts(durability);
    } catch (KvException e) {
      // A rejection of the second attempt must not hide that the first may have been applied.
      throw first.outcome() == Outcome.NOT_APPLIED ? e : first;
    }
    records.forEach(each -> each.receipt.keep(each.result));
    wroteAllButPuts = true;
  }

  /** Returns whether the operations without a put have succeeded, although the disk is full. */
  boolean wroteAllButPuts() {
    return wroteAllButPuts;
  }

  private void end() {
    try {
      if (!isDurable) {
        ticket = changes.mayBeInEngine() ? store.syncs.add(stripes) : store.syncs.lastOf(stripes);
      }
      changes.end(ticketForWatches(group, ticket));
    } finally {
      view.end();
    }
  }
}
