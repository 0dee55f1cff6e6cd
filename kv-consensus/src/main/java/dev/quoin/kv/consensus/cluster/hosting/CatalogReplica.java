package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.Catalog;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogResult;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.group.GroupSpec;
import dev.quoin.kv.consensus.group.LeadershipListener;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.spi.message.ReplicaStatus;
import io.microraft.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * This node's replica of the catalog, which is group {@value CatalogState#CATALOG_GROUP}. The state
 * is held in memory, and its snapshots are small enough to be stored in the log. Thread-safe; the
 * {@link StateMachine} methods run on the Raft loop.
 */
public final class CatalogReplica implements StateMachine, AutoCloseable {
  private static final int CHUNK_BYTES = 32 << 10;
  private static final Operation NOTHING = Operation.of(Bytes.EMPTY);

  /** The snapshot interval bounds the number of entries that are replayed at startup. */
  private static final GroupOptions OPTIONS = GroupOptions.defaults().snapshotEvery(500);

  private final GroupParts parts;
  private final GroupLog log;
  private final CatalogView view;
  private final GroupMember member;
  private final Catalog catalog = new Catalog();

  private CatalogReplica(
      GroupParts parts,
      NodeId self,
      List<NodeId> originalMembers,
      CatalogView view,
      LeadershipListener leadership) {
    this.parts = parts;
    this.log = parts.log().group(CatalogState.CATALOG_GROUP);
    this.view = view;
    // The catalog has no storage engine, so log truncation never has to wait for one.
    log.appliedDurably(Long.MAX_VALUE);
    this.member =
        GroupMember.of(
            new GroupSpec(log.group(), CatalogState.CATALOG_POOL, self, originalMembers),
            parts,
            OPTIONS,
            this,
            leadership);
  }

  /** Opens or creates the replica and starts it. It passes each committed state to {@code view}. */
  static CatalogReplica start(
      GroupParts parts,
      NodeId self,
      List<NodeId> originalMembers,
      CatalogView view,
      LeadershipListener leadership) {
    CatalogReplica replica = new CatalogReplica(parts, self, originalMembers, view, leadership);
    parts.router().join(replica.member.group());
    var unused =
        replica
            .member
            .group()
            .start()
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    parts.loop().halt(failure);
                  }
                });
    return replica;
  }

  public GroupMember member() {
    return member;
  }

  /** Returns whether this replica votes, and has what the leader last reported as committed. */
  boolean isCurrent() {
    return member.participates() && member.group().hasKnownCommits();
  }

  /** Proposes an encoded command. Fails unless this replica is the leader. */
  public CompletableFuture<CatalogResult> propose(Bytes command) {
    CatalogCommand.decode(command);
    return member.propose(Operation.of(command)).thenApply(CatalogResult.class::cast);
  }

  @Override
  public Object runOperation(long index, Object operation) {
    Bytes command = ((Operation) operation).payload();
    if (command.isEmpty()) {
      return NOTHING;
    }
    try {
      CatalogResult result = CatalogResult.decode(catalog.apply(index, command));
      view.learn(catalog.state());
      return result;
    } catch (RuntimeException e) {
      // Other replicas may have applied the command, so skipping it would make this one diverge.
      parts.loop().halt(e);
      throw e;
    }
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    chunks(catalog.snapshot()).forEach(chunk -> chunks.accept(Operation.of(chunk)));
  }

  /** Splits a catalog snapshot into the chunks in which it is stored and sent. */
  public static List<Bytes> chunks(Bytes snapshot) {
    List<Bytes> chunks = new ArrayList<>();
    for (int at = 0; at < snapshot.length(); at += CHUNK_BYTES) {
      chunks.add(snapshot.slice(at, Math.min(at + CHUNK_BYTES, snapshot.length())));
    }
    return chunks;
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    try {
      Bytes snapshot = Bytes.EMPTY;
      for (Object chunk : chunks) {
        snapshot = snapshot.concat(((Operation) chunk).payload());
      }
      catalog.restore(snapshot);
      view.learn(catalog.state());
    } catch (RuntimeException e) {
      parts.loop().halt(e);
      throw e;
    }
  }

  @Override
  public Object getNewTermOperation() {
    return NOTHING;
  }

  ReplicaStatus status() {
    var unused = member.refresh();
    NodeId leader = member.leader();
    return new ReplicaStatus(
        log.group(),
        CatalogState.CATALOG_POOL,
        ReplicaStatus.Role.valueOf(member.role().name()),
        leader == null ? null : leader.name(),
        member.term(),
        log.lastIndex(),
        member.commitIndex(),
        member.commitIndex(),
        log.state().snapshot().index(),
        0,
        false);
  }

  /** Stops the Raft member, which needs a running Raft loop. Blocks. Idempotent. */
  @Override
  public void close() {
    parts.router().leave(member.group());
    parts.loop().await(member.group().terminate());
  }
}
