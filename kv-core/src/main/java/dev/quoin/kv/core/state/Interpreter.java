package dev.quoin.kv.core.state;

import dev.quoin.kv.Batch.Write;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Result;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What commands do to entries, embedded and on replicas. The effect and the result depend on the
 * command and on what the view shows, on nothing else: replicas rely on that.
 */
public final class Interpreter {
  private Interpreter() {}

  /** Carries out a command that concerns entries, and returns what became of it. */
  public static Result execute(Command command, WriteView view) {
    if (command instanceof Command.Put put) {
      return put(put, view);
    } else if (command instanceof Command.Delete delete) {
      return delete(delete, view);
    } else if (command instanceof Command.Increment increment) {
      return Updates.increment(increment, view);
    } else if (command instanceof Command.Append append) {
      return Updates.append(append, view);
    } else if (command instanceof Command.Expire expire) {
      return Updates.expire(expire, view);
    } else if (command instanceof Command.Lease lease) {
      return LeaseIndex.execute(lease, view);
    } else if (command instanceof Command.DeleteRange range) {
      return deleteRange(range, view);
    } else if (command instanceof Command.Batch batch) {
      return batch(batch, view);
    } else if (command instanceof Command.Transact transact) {
      return TransactionSteps.transact(transact, view);
    }
    throw new IllegalArgumentException(command + " concerns no entries");
  }

  /** A put without a condition does not look at what it replaces, which may be damaged. */
  private static Result put(Command.Put put, WriteView view) {
    StoredEntry before = null;
    if (!(put.condition() instanceof Condition.Always) || put.lifespan() == Lifespan.KEPT) {
      before = view.find(put.keyspace(), put.key());
      Version found = version(before);
      if (!put.condition().holds(found)) {
        return new Result.ConditionFailed(found);
      }
    }
    Version written = write(put.keyspace(), put.key(), put.value(), put.lifespan(), before, view);
    return written == null ? tooLarge() : new Result.Written(written);
  }

  /**
   * Writes an entry, and where it is found again when it has expired.
   *
   * @param before the entry that is there, if its expiry may be kept
   * @return its version, or null if there is no room for it
   */
  static @Nullable Version write(
      int keyspace,
      Bytes key,
      Bytes value,
      long lifespan,
      @Nullable StoredEntry before,
      WriteView view) {
    // A record of the same expiry is there already.
    boolean isIndexed = lifespan != ValueHeader.NEVER && lifespan != Lifespan.KEPT;
    long bytes = (long) key.length() + value.length();
    if (!(isIndexed ? view.hasRoom(2, bytes + key.length()) : view.hasRoom(1, bytes))) {
      return null;
    }
    long current = before == null ? ValueHeader.NEVER : before.header().expiresAtMillis();
    ValueHeader stamp = view.stamp();
    ValueHeader header = stamp.living(lifespan, current);
    long expiry = header.expiresAtMillis();
    view.put(keyspace, key, value, header);
    if (isIndexed) {
      long now = HybridLogicalClock.millis(stamp.timestamp());
      Bytes record = ExpiryIndex.key(keyspace, key, expiry, now);
      view.put(ExpiryIndex.KEYSPACE, record, ExpiryIndex.value(key), stamp);
    }
    return stamp.version();
  }

  private static Result delete(Command.Delete delete, WriteView view) {
    boolean there;
    if (delete.condition() instanceof Condition.Always) {
      there = view.has(delete.keyspace(), delete.key());
    } else {
      Version found = version(view.find(delete.keyspace(), delete.key()));
      if (!delete.condition().holds(found)) {
        return new Result.ConditionFailed(found);
      }
      there = found != null;
    }
    if (!view.hasRoom(1, delete.key().length())) {
      return tooLarge();
    }
    view.remove(delete.keyspace(), delete.key());
    return new Result.Deleted(there ? 1 : 0, false);
  }

  /** Entries that have expired go with the others and are not counted. */
  private static Result deleteRange(Command.DeleteRange command, WriteView view) {
    if (command.range().isEmpty()) {
      return new Result.Deleted(0, false);
    }
    List<Bytes> doomed = new ArrayList<>();
    long bytes = 0;
    long count = 0;
    boolean more = false;
    try (WriteView.Keys keys = view.keys(command.keyspace(), command.range())) {
      while (!more && keys.next()) {
        Bytes key = keys.key();
        bytes += key.length();
        boolean counts = !keys.isExpired();
        more = (counts && count == command.limit()) || !view.hasRoom(doomed.size() + 1, bytes);
        if (!more) {
          doomed.add(key);
          count += counts ? 1 : 0;
        }
      }
    }
    for (Bytes key : doomed) {
      view.remove(command.keyspace(), key);
    }
    return new Result.Deleted(count, more);
  }

  private static Result batch(Command.Batch batch, WriteView view) {
    long bytes = 0;
    for (Write write : batch.writes()) {
      bytes += write.key().length();
      bytes += write instanceof dev.quoin.kv.Batch.Put put ? put.value().length() : 0;
    }
    if (!view.hasRoom(batch.writes().size(), bytes)) {
      return tooLarge();
    }
    ValueHeader stamp = view.stamp();
    for (Write write : batch.writes()) {
      if (write instanceof dev.quoin.kv.Batch.Put put) {
        view.put(batch.keyspace(), put.key(), put.value(), stamp);
      } else {
        view.remove(batch.keyspace(), write.key());
      }
    }
    return new Result.Written(stamp.version());
  }

  static Result tooLarge() {
    return new Result.Refused(
        ErrorCode.TOO_LARGE,
        Outcome.NOT_APPLIED,
        "the changes of one log entry exceed " + Overlay.BUDGET_BYTES + " bytes");
  }

  private static @Nullable Version version(@Nullable StoredEntry entry) {
    return entry == null ? null : entry.header().version();
  }
}
