package dev.quoin.kv.cluster.shard.space;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.operation.AppendOperation;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.ExpireOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.WriteAllOperation;
import dev.quoin.kv.core.operation.WriteCost;
import java.util.List;
import java.util.function.IntPredicate;

/** An estimate of the memory and disk space that a write adds to each replica. Not thread-safe. */
final class Growth {
  /** The index memory of a new key, including its copy during the next merge. */
  private static final int MEMORY_BYTES_PER_KEY = 64;

  /** The header that an engine adds to a record. */
  private static final int DISK_BYTES_PER_ENTRY = 38;

  private final IntPredicate isEssentialKeyspace;
  private final StoredKeys stored;

  private long memoryBytes;
  private long diskBytes;
  private Priority memoryPriority = Priority.ESSENTIAL;
  private Priority diskPriority = Priority.ESSENTIAL;

  /** Creates an empty estimate, in which writes to the {@code stored} keys are overwrites. */
  Growth(IntPredicate isEssentialKeyspace, StoredKeys stored) {
    this.isEssentialKeyspace = isEssentialKeyspace;
    this.stored = stored;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  long diskBytes() {
    return diskBytes;
  }

  Priority memoryPriority() {
    return memoryPriority;
  }

  Priority diskPriority() {
    return diskPriority;
  }

  /** Adds a submission. What an exchange deletes does not count, as it frees space only later. */
  void add(Submission submission) {
    add(submission.command());
    if (submission.isExchange()) {
      raiseTo(Priority.EXCHANGE);
    }
  }

  /** Adds a command. Both branches of a transaction count, because either may run. */
  private void add(Command command) {
    switch (command) {
      case PutOperation put ->
          addEntry(put.keyspace(), put.key(), put.value().length(), !put.changesOneRecord());
      case Command.Traced traced -> add(traced.command());
      case WriteAllOperation all -> all.forEach(this::add);
      case BatchOperation batch -> {
        for (Batch.Write write : batch.writes()) {
          if (write instanceof Batch.Put put) {
            boolean expires = !put.expiry().equals(Expiry.NEVER);
            addEntry(batch.keyspace(), put.key(), put.value().length(), expires);
          }
        }
      }
      case TransactOperation transaction -> {
        transaction.then().forEach(this::add);
        transaction.otherwise().forEach(this::add);
      }
      case Command.Prepare prepare -> prepare.steps().forEach(this::add);
      case Command.Decide decide -> decide.steps().forEach(this::add);
      case Command.Fill _ -> {
        // A page waits for the one before it, so the margin below the limit covers what is in
        // flight.
        memoryBytes = diskBytes = 1;
        memoryPriority = diskPriority = Priority.BACKGROUND;
      }
      case ExpireOperation expire -> {
        memoryBytes += MEMORY_BYTES_PER_KEY;
        diskBytes += DISK_BYTES_PER_ENTRY + WriteCost.of(expire).bytes();
      }
      case Operation.OnKey edit -> {
        if (edit.addsData()) {
          int valueBytes = edit instanceof AppendOperation append ? append.suffix().length() : 0;
          addEntry(edit.keyspace(), edit.key(), valueBytes, !edit.changesOneRecord());
        }
      }
      case DeleteRangeOperation _,
          Command.RegisterSession _,
          Command.ExpireSessions _,
          Command.RemoveExpired _,
          Command.RemoveStale _,
          Command.Evict _,
          Command.Purge _,
          Command.Advance _,
          Command.SetRole _,
          Command.ResumeFill _,
          Command.Decline _,
          Command.Abort _,
          Command.Resolve _,
          Command.Forget _ -> {}
    }
  }

  /** Adds the writes to an eventual shard. A tombstone takes the place of its key's entry. */
  Growth add(List<Cell> cells) {
    for (Cell cell : cells) {
      if (cell.isTombstone()) {
        if (!stored.contains(cell.keyspace(), cell.key())) {
          memoryBytes += MEMORY_BYTES_PER_KEY;
          memoryPriority = memoryPriority == Priority.DATA ? Priority.DATA : Priority.TOMBSTONES;
        }
      } else if (!cell.isDeletion()) {
        addEntry(cell.keyspace(), cell.key(), cell.valueBytes(), cell.expires());
      }
    }
    return this;
  }

  /** Lets the write go on for at least as long as work of a priority. */
  void raiseTo(Priority priority) {
    memoryPriority = memoryPriority.compareTo(priority) < 0 ? priority : memoryPriority;
    diskPriority = diskPriority.compareTo(priority) < 0 ? priority : diskPriority;
  }

  /** Adds one entry. One that {@code expires} also needs a key in the expiry index. */
  private void addEntry(int keyspace, Bytes key, int valueBytes, boolean expires) {
    boolean isNew = !stored.contains(keyspace, key);
    memoryBytes += (isNew ? MEMORY_BYTES_PER_KEY : 0) + (expires ? MEMORY_BYTES_PER_KEY : 0);
    diskBytes += DISK_BYTES_PER_ENTRY + WriteCost.entryBytes(key, valueBytes, expires);
    if (!isEssentialKeyspace.test(keyspace)) {
      diskPriority = Priority.DATA;
      memoryPriority = isNew ? Priority.DATA : memoryPriority;
    }
  }
}
