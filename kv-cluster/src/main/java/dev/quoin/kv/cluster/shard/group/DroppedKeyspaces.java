package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadWriteSet;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the calls that a node with an old catalog has addressed to a dropped keyspace. Its name
 * may belong to a new keyspace by now, and a write under the old number would be purged. The
 * rejection is NOT_FOUND, after which that node catches up and routes the call again. Thread-safe.
 *
 * <p>This node's catalog may be old too. A Raft replica therefore also believes a purge in its own
 * log, where a drop puts one before it returns.
 */
public final class DroppedKeyspaces {
  private record Live(long epoch, Set<Integer> numbers) {}

  private final Supplier<CatalogState> catalog;
  private volatile Live live = new Live(0, Set.of());

  public DroppedKeyspaces(Supplier<CatalogState> catalog) {
    this.catalog = catalog;
  }

  /** Returns the rejection of a write, or null. An eventual replica has no {@code machine}. */
  public @Nullable KvException rejection(Command command, @Nullable KeyspaceStateMachine machine) {
    if (command instanceof Command.Traced traced) {
      return rejection(traced.command(), machine);
    } else if (command instanceof Operation.OnKey one) {
      return rejection(one.keyspace(), machine);
    } else if ((machine != null && machine.hasPurges()) || hasDrops(catalog.get())) {
      for (int keyspace : ReadWriteSet.of(command).keyspaces()) {
        KvException rejection = rejection(keyspace, machine);
        if (rejection != null) {
          return rejection;
        }
      }
    }
    return null;
  }

  /** Returns the rejection of a read, or null. */
  public @Nullable KvException rejection(Query query, @Nullable KeyspaceStateMachine machine) {
    if (!(query instanceof CompoundQuery compound)) {
      return rejection(query.keyspace(), machine);
    }
    for (Query read : compound.reads()) {
      KvException rejection = rejection(read.keyspace(), machine);
      if (rejection != null) {
        return rejection;
      }
    }
    return null;
  }

  /** Returns the rejection of any call to a keyspace, or null. */
  public @Nullable KvException rejection(int keyspace, @Nullable KeyspaceStateMachine machine) {
    // The machine forgets a purge once the catalog has the drop, so it is asked first.
    return (machine != null && machine.hasPurged(keyspace)) || isDropped(keyspace)
        ? KvException.notApplied(
            ErrorCode.NOT_FOUND,
            "the keyspace was dropped; repeat the call to use a new keyspace with that name")
        : null;
  }

  private static boolean hasDrops(CatalogState state) {
    return state.lastKeyspace() != state.keyspaces().size();
  }

  /** Like {@link CatalogState#isDropped}, which would read all keyspaces for each call. */
  private boolean isDropped(int keyspace) {
    CatalogState state = catalog.get();
    if (!hasDrops(state) || keyspace > state.lastKeyspace() || keyspace == ExpiryIndex.KEYSPACE) {
      return false;
    }
    Live known = live;
    if (known.epoch != state.epoch()) {
      known =
          new Live(
              state.epoch(),
              state.keyspaces().values().stream()
                  .map(KeyspaceRoute::number)
                  .collect(Collectors.toUnmodifiableSet()));
      live = known;
    }
    return !known.numbers.contains(keyspace);
  }
}
