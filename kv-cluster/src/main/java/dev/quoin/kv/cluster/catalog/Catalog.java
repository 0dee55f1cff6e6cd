package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.cluster.catalog.CatalogCommand.Elastic;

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
    CatalogDraft draft = new CatalogDraft(state);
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

  private static long dispatch(CatalogCommand command, CatalogDraft draft) {
    if (!draft.before.isBootstrapped() && !(command instanceof Bootstrap)) {
      throw new RefusedException(
          Refusal.NOT_BOOTSTRAPPED, "the cluster has not been bootstrapped yet");
    }
    if (command instanceof Elastic) {
      Checks.level(Levels.ELASTIC_POOLS, draft);
    }
    return CommandKinds.execute(command, draft);
  }
}
