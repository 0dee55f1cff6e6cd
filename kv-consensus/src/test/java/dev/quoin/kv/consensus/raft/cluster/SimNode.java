package dev.quoin.kv.consensus.raft.cluster;

import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.raft.RaftMember;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.internal.FakeClock;
import io.microraft.RaftEndpoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Future;

/** A node of a {@link SimCluster}, from a start to the next crash. */
final class SimNode {
  final NodeId id;
  final MemoryLog log;
  final PeerTransport peers;
  final MessageRouter router;
  final RaftLoop loop;
  final Map<Long, RaftGroup> groups = new LinkedHashMap<>();
  final Map<Long, GroupMember> members = new LinkedHashMap<>();

  /** The leader changes reported for each group. */
  final Map<Long, List<String>> leaderChanges = new LinkedHashMap<>();

  final Map<Long, ListMachine> machines = new LinkedHashMap<>();
  final List<Throwable> halts = new ArrayList<>();
  final List<Future<?>> starts = new ArrayList<>();

  /** Requested syncs, which do not run while {@link #syncsHeld} is set. */
  final Queue<Runnable> syncs = new ArrayDeque<>();

  boolean syncsHeld;
  Listener listener;

  SimNode(NodeId id, MemoryLog log, PeerTransport peers, FakeClock clock) {
    this.id = id;
    this.log = log;
    this.peers = peers;
    this.router = new MessageRouter(id, 7, HeapShare.WHOLE);
    this.loop = new RaftLoop(clock, 10, log, syncs::add, router.outbox(), halts::add);
  }

  void startGroups(
      int count, List<RaftEndpoint> originals, GroupOptions options, SplittableRandom random) {
    for (long each = 1; each <= count; each++) {
      long number = each;
      ListMachine machine = new ListMachine();
      var restored = log.restore(number);
      List<String> leaders = new ArrayList<>();
      RaftMember member =
          RaftMember.of(
              reports -> {
                RaftGroup.Parts parts =
                    new RaftGroup.Parts(log.store(number), machine, random::nextLong, reports);
                return restored != null
                    ? RaftGroup.restore(number, loop, options, parts, restored)
                    : RaftGroup.create(number, loop, options, parts, new RaftId(id), originals);
              },
              router,
              (leader, term) -> leaders.add(leader + " in " + term));
      RaftGroup group = member.raft();
      members.put(number, member.member());
      leaderChanges.put(number, leaders);
      machines.put(number, machine);
      groups.put(number, group);
      router.join(group);
      starts.add(group.start());
    }
  }

  boolean leads(long group) {
    return loop.haltedBy() == null
        && new RaftId(id).equals(groups.get(group).node().getTerm().getLeaderEndpoint());
  }

  boolean step() {
    boolean worked = loop.runTurn();
    while (!syncsHeld && !syncs.isEmpty()) {
      syncs.remove().run();
      worked = true;
    }
    return worked;
  }
}
