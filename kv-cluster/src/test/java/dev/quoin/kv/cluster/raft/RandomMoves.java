package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Moves one replica after another with the steps that a cluster uses: add a learner, promote it,
 * and remove a voter. Some moves are abandoned before the promotion. A group that is smaller than
 * its target size only grows.
 */
final class RandomMoves {
  private final SimulatedGroup group;
  private final SplittableRandom random;
  private final int targetSize;

  /** The members whose removal is committed. */
  private final Set<NodeId> removed = new HashSet<>();

  private @Nullable NodeId adding;
  private @Nullable NodeId removing;

  /** The member that was removed last. It does not know, and runs until the next move is done. */
  private @Nullable NodeId lingering;

  private boolean isAbandoned;
  private int started;
  private int finished;

  RandomMoves(SimulatedGroup group, int targetSize) {
    this.group = group;
    this.random = group.random.split();
    this.targetSize = targetSize;
  }

  int finished() {
    return finished;
  }

  boolean isRemoved(NodeId id) {
    return removed.contains(id);
  }

  /** Takes the next step, if the leader is ready for one. A failed step is repeated later. */
  void step(GroupMember leader) {
    if (leader.isChanging()
        || leader.consensus().commitIndexAsLeader(leader.term()) < group.checks.commitIndex()
        || group.checks.commitIndex() == 0) {
      return;
    }
    if (adding != null) {
      add(leader, adding);
    } else if (removing != null) {
      remove(leader, removing);
    } else if (random.nextInt(4) == 0) {
      adding = new NodeId("m" + ++started);
      isAbandoned = random.nextInt(8) == 0;
      group.start(adding);
    }
  }

  private void add(GroupMember leader, NodeId id) {
    if (leader.voters().contains(id)) {
      adding = null;
      removing = leader.voters().size() > targetSize ? pickOther(leader.voters(), id) : null;
    } else if (!leader.members().contains(id)) {
      ignore(leader.consensus().addLearner(id));
    } else if (random.nextInt(10) == 0) {
      // The learner is given up, but returns before its move is abandoned.
      ignore(leader.consensus().remove(id));
    } else if (isAbandoned) {
      adding = null;
      removing = id;
    } else if (group.isRunning(id)) {
      ignore(leader.consensus().addVoter(id));
    }
  }

  private void remove(GroupMember leader, NodeId id) {
    if (!leader.members().contains(id)) {
      if (lingering != null && group.isRunning(lingering)) {
        group.kill(lingering);
      }
      removed.add(id);
      lingering = id;
      removing = null;
      finished++;
    } else if (id.equals(leader.self())) {
      transferLeadership(leader);
    } else {
      ignore(leader.consensus().remove(id));
    }
  }

  /** Starts a transfer to a random voter, which may be the one that is about to be removed. */
  void transferLeadership(GroupMember leader) {
    if (leader.voters().size() > 1) {
      ignore(leader.consensus().transferLeadership(pickOther(leader.voters(), leader.self())));
    }
  }

  private NodeId pickOther(Collection<NodeId> ids, NodeId excluded) {
    List<NodeId> others = new ArrayList<>(ids);
    others.remove(excluded);
    return others.get(random.nextInt(others.size()));
  }

  private static void ignore(CompletableFuture<Void> unused) {}
}
