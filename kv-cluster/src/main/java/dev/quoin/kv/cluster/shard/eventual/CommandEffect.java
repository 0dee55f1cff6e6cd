package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.LastWriteWinsStore;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The effect of a command on an eventual shard.
 *
 * @param keys the keys that the command writes
 * @param cells builds the writes for a stamp
 * @param result builds the caller's result for a version
 */
record CommandEffect(
    int keyspace,
    List<Bytes> keys,
    Function<ValueHeader, List<Cell>> cells,
    Function<Version, Result> result) {
  /**
   * Translates a command other than a range deletion.
   *
   * @throws KvException UNSUPPORTED if the command depends on the previous value, on which the
   *     replicas may disagree
   */
  static CommandEffect of(Command command, LastWriteWinsStore store, Stamps stamps) {
    if (command instanceof PutOperation put
        && put.condition() instanceof Condition.Always
        && put.lifespan() != Lifespan.KEPT) {
      return new CommandEffect(
          put.keyspace(),
          List.of(put.key()),
          stamp -> {
            ValueHeader header = stamps.withLifespan(stamp, put.lifespan());
            return List.of(Cell.put(put.keyspace(), put.key(), header, put.value()));
          },
          Result.Written::new);
    } else if (command instanceof DeleteOperation delete
        && delete.condition() instanceof Condition.Always) {
      return removal(delete.keyspace(), delete.key(), exists(store, delete, stamps.wall()));
    } else if (command instanceof BatchOperation batch
        && batch.writes().stream()
            .noneMatch(write -> BatchOperation.lifespan(write) == Lifespan.KEPT)) {
      return batch(batch, stamps);
    }
    throw KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        "an eventual pool supports only unconditional puts, deletes and batches; use a keyspace in"
            + " a raft pool for conditions and updates");
  }

  /** Returns whether the key exists. A damaged entry counts, so that it can be deleted. */
  private static boolean exists(LastWriteWinsStore store, DeleteOperation delete, long now) {
    try {
      Query.Get get = new Query.Get(delete.keyspace(), delete.key());
      return ((Response.Found) store.read(get, now, () -> false)).entry() != null;
    } catch (KvException e) {
      if (!TableReader.isUnreadable(e)) {
        throw e;
      }
      return true;
    }
  }

  /** Returns this change with the result of a single-key delete corrected by a quorum read. */
  CommandEffect withExistence(boolean exists) {
    return result.apply(new Version(0, 0)) instanceof Result.Deleted
        ? removal(keyspace, keys.get(0), exists)
        : this;
  }

  private static CommandEffect removal(int keyspace, Bytes key, boolean exists) {
    return new CommandEffect(
        keyspace,
        List.of(key),
        stamp -> List.of(Cell.removal(keyspace, key, stamp)),
        version -> new Result.Deleted(exists ? 1 : 0, false));
  }

  static CommandEffect batch(BatchOperation batch, Stamps stamps) {
    int keyspace = batch.keyspace();
    // All writes of a batch have the same version, so keep only the last write of each key.
    Map<Bytes, dev.quoin.kv.Batch.Write> last = new LinkedHashMap<>();
    batch.writes().forEach(write -> last.put(write.key(), write));
    return new CommandEffect(
        keyspace,
        List.copyOf(last.keySet()),
        stamp -> {
          List<Cell> cells = new ArrayList<>(last.size());
          for (dev.quoin.kv.Batch.Write write : last.values()) {
            cells.add(
                write instanceof dev.quoin.kv.Batch.Put put
                    ? Cell.put(
                        keyspace,
                        put.key(),
                        stamps.withLifespan(stamp, BatchOperation.lifespan(put)),
                        put.value())
                    : Cell.removal(keyspace, write.key(), stamp));
          }
          return cells;
        },
        Result.Written::new);
  }
}
