package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.Catalog;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupSpec;
import dev.quoin.kv.cluster.shard.group.LeadershipListener;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of the catalog, which is group {@value CatalogState#CATALOG_GROUP}. The state
 * is held in memory, and its snapshots are small enough to be stored in the log. Thread-safe; the
 * {@link GroupStateMachine} methods run on the loop.
 */
public final class CatalogReplica implements GroupStateMachine, AutoCloseable {
  private static final int CHUNK_BYTES = 32 << 10;

  /** The snapshot interval bounds the number of entries that are replayed at startup. */
  private static final int SNAPSHOT_EVERY = 500;

  private final GroupParts parts;
  private final GroupLog log;
  private final CatalogView view;
  private final GroupMember member;
  private final LeadershipListener leadership;
  private final Catalog catalog = new Catalog();
  private volatile long appliedIndex;

  private CatalogReplica(
      GroupParts parts,
      NodeId self,
      List<NodeId> originalMembers,
      CatalogView view,
      LeadershipListener leadership) {
    this.parts = parts;
    this.log = parts.log().group(CatalogState.CATALOG_GROUP);
    this.view = view;
    this.leadership = leadership;
    // The catalog has no storage engine, so log truncation never has to wait for one.
    log.appliedDurably(Long.MAX_VALUE);
    this.member =
        GroupMember.open(
            new GroupSpec(log.group(), CatalogState.CATALOG_POOL, self, originalMembers),
            parts,
            SNAPSHOT_EVERY,
            this);
  }

  /** Opens or creates the replica and starts it. It passes each committed state to {@code view}. */
  static CatalogReplica start(
      GroupParts parts,
      NodeId self,
      List<NodeId> originalMembers,
      CatalogView view,
      LeadershipListener leadership) {
    CatalogReplica replica = new CatalogReplica(parts, self, originalMembers, view, leadership);
    var _ =
        replica
            .member
            .consensus()
            .start()
            .whenComplete((done, failure) -> {
              if (failure != null) {
                parts.consensus().halt(failure);
              }
            });
    return replica;
  }

  public GroupMember member() {
    return member;
  }

  /** Returns whether this replica votes, and has what the leader last reported as committed. */
  boolean isCurrent() {
    long committed = member.consensus().knownCommitIndex();
    return member.participates() && committed > 0 && appliedIndex >= committed;
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /** Proposes an encoded command. Fails unless this replica is the leader. */
  public CompletableFuture<CatalogResult> propose(Bytes command) {
    CatalogCommand.decode(command);
    return member.consensus().propose(command, null).thenApply(CatalogResult::decode);
  }

  @Override
  public Bytes apply(long index, Bytes command, @Nullable Object attachment) {
    Bytes result = catalog.apply(index, command);
    view.learn(catalog.state());
    appliedIndex = index;
    return result;
  }

  @Override
  public void skip(long index) {
    appliedIndex = index;
  }

  @Override
  public List<Bytes> snapshot(long index) {
    return chunks(catalog.snapshot());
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
  public boolean hasState(long index) {
    return true;
  }

  @Override
  public void restore(long index, List<Bytes> chunks) {
    catalog.restore(chunks.stream().reduce(Bytes.EMPTY, Bytes::concat));
    view.learn(catalog.state());
    appliedIndex = index;
  }

  @Override
  public void leaderChanged(@Nullable NodeId leader, int term) {
    leadership.changed(leader, term);
  }

  ReplicaStatus status() {
    NodeId leader = member.leader();
    return new ReplicaStatus(
        log.group(),
        CatalogState.CATALOG_POOL,
        member.role(),
        leader == null ? null : leader.name(),
        member.term(),
        log.lastIndex(),
        appliedIndex,
        appliedIndex,
        log.state().snapshot().index(),
        0,
        false);
  }

  /** Leaves the group, which needs a running loop. Blocks. Idempotent. */
  @Override
  public void close() {
    parts.consensus().await(member.consensus().stop());
  }
}
