package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CancelMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CancelSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.Elastic;
import dev.quoin.kv.consensus.catalog.CatalogCommand.EndSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.consensus.catalog.CatalogCommand.JudgeQuota;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RecoverGroup;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RecreateGroup;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RenewSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.ResumeMoves;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetCapacity;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetLost;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetMaintenance;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetQuota;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetZone;
import dev.quoin.kv.consensus.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.StartSplit;

/**
 * The catalog's state machine, which applies a log of {@link CatalogCommand}s to a {@link
 * CatalogState}. It is deterministic: it uses neither time nor randomness, so the same log always
 * gives the same snapshot.
 *
 * <p>{@link #apply} and {@link #restore} must be called from one thread; {@link #state} is
 * thread-safe. The state is held in memory, and is made durable by the caller's log and {@link
 * #snapshot}.
 */
public final class Catalog {
  /** The maximum size of a snapshot, which must fit into the group's log. */
  public static final int MAX_SNAPSHOT_BYTES = 4_000_000;

  private volatile CatalogState state = CatalogState.EMPTY;
  private long appliedIndex;

  public Catalog() {}

  /** Returns a snapshot of {@code state} at log index 1, to seed a new catalog. */
  public static Bytes snapshotOf(CatalogState state) {
    return CatalogStateCodec.encode(new CatalogStateCodec.Snapshot(1, state));
  }

  public CatalogState state() {
    return state;
  }

  /** Returns the log index of the last applied command, or 0. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /**
   * Applies an encoded command and returns its encoded {@link CatalogResult}. A refused command
   * leaves the state unchanged.
   *
   * @param index the command's log index, which must exceed {@link #appliedIndex}
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT or FORMAT_TOO_NEW if this release cannot
   *     decode the command; the node must then stop, because other replicas may have applied it
   */
  public Bytes apply(long index, Bytes command) {
    if (index <= appliedIndex) {
      throw new IllegalArgumentException("index: " + index + " (expected: > " + appliedIndex + ")");
    }
    CatalogResult result = execute(CatalogCommand.decode(command));
    appliedIndex = index;
    return result.encode();
  }

  /** Returns the encoded state and applied index. */
  public Bytes snapshot() {
    return CatalogStateCodec.encode(new CatalogStateCodec.Snapshot(appliedIndex, state));
  }

  /**
   * Replaces the state and applied index with those of a snapshot.
   *
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT if the snapshot is malformed, or
   *     FORMAT_TOO_NEW; the catalog is then unchanged
   */
  public void restore(Bytes snapshot) {
    CatalogStateCodec.Snapshot restored = CatalogStateCodec.decode(snapshot);
    state = restored.state();
    appliedIndex = restored.appliedIndex();
  }

  private CatalogResult execute(CatalogCommand command) {
    Draft draft = new Draft(state);
    try {
      long number = dispatch(command, draft);
      CatalogState next = draft.finish();
      int bytes = next.encode().length();
      if (bytes > MAX_SNAPSHOT_BYTES) {
        throw new RefusedException(
            Refusal.LIMIT,
            "the catalog would grow to %s bytes, above its limit of %s"
                .formatted(bytes, MAX_SNAPSHOT_BYTES));
      }
      state = next;
      return new CatalogResult.Accepted(state.epoch(), number);
    } catch (RefusedException e) {
      return e.toResult();
    }
  }

  private static long dispatch(CatalogCommand command, Draft draft) {
    if (command instanceof Bootstrap bootstrap) {
      return ClusterCommands.bootstrap(bootstrap, draft);
    }
    if (!draft.before.isBootstrapped()) {
      throw new RefusedException(
          Refusal.NOT_BOOTSTRAPPED, "the cluster has not been bootstrapped yet");
    }
    if (command instanceof RegisterNode register) {
      return NodeCommands.register(register, draft);
    } else if (command instanceof AdmitNode admit) {
      return NodeCommands.admit(admit, draft);
    } else if (command instanceof DrainNode drain) {
      return NodeCommands.drain(drain, draft);
    } else if (command instanceof RemoveNode remove) {
      return NodeCommands.remove(remove, draft);
    } else if (command instanceof CreatePool create) {
      return ClusterCommands.createPool(create, draft);
    } else if (command instanceof CreateKeyspace create) {
      return ClusterCommands.createKeyspace(create, draft);
    } else if (command instanceof DropKeyspace drop) {
      return ClusterCommands.dropKeyspace(drop, draft);
    } else if (command instanceof StartMove start) {
      return MoveCommands.start(start.move(), draft);
    } else if (command instanceof FinishStep finish) {
      return MoveCommands.finishStep(finish, draft);
    } else if (command instanceof AbandonMove abandon) {
      return MoveCommands.abandon(abandon, draft);
    } else if (command instanceof RaiseFeatureLevel raise) {
      return ClusterCommands.raise(raise, draft);
    }
    Checks.elastic(draft);
    if (command instanceof RenewSplit renew) {
      return SplitCommands.renew(renew, draft);
    }
    dispatchElastic((Elastic) command, draft);
    return 0;
  }

  private static void dispatchElastic(Elastic command, Draft draft) {
    if (command instanceof SetZone set) {
      NodeCommands.setZone(set, draft);
    } else if (command instanceof SetLost set) {
      NodeCommands.setLost(set.node(), set.isLost(), draft);
    } else if (command instanceof SetMaintenance set) {
      NodeCommands.setMaintenance(set, draft);
    } else if (command instanceof CancelMove cancel) {
      MoveCommands.cancel(cancel.group(), draft);
    } else if (command instanceof ResumeMoves) {
      draft.pinned.clear();
    } else if (command instanceof SetQuota set) {
      ClusterCommands.setQuota(set, draft);
    } else if (command instanceof SetCapacity set) {
      ClusterCommands.setCapacity(set, draft);
    } else if (command instanceof JudgeQuota judge) {
      ClusterCommands.judgeQuota(judge, draft);
    } else if (command instanceof StartSplit start) {
      SplitCommands.start(start, draft);
    } else if (command instanceof FinishSplit finish) {
      SplitCommands.finish(finish, draft);
    } else if (command instanceof CancelSplit cancel) {
      SplitCommands.cancel(cancel.pool(), draft);
    } else if (command instanceof EndSplit end) {
      SplitCommands.end(end, draft);
    } else if (command instanceof RecreateGroup recreate) {
      MoveCommands.recreate(recreate, draft);
    } else {
      MoveCommands.recover((RecoverGroup) command, draft);
    }
  }
}
