package dev.quoin.kv.consensus.raft.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.log.SharedLogListener;
import dev.quoin.kv.consensus.log.StoredGroup;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.Barrier;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.consensus.raft.loop.LoopListener;
import dev.quoin.kv.consensus.raft.loop.LoopThreads;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Threads;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import io.microraft.RaftEndpoint;
import io.microraft.statemachine.StateMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Measures how many 128-byte entries three in-process nodes commit, for several numbers of groups
 * and outstanding proposals. Each node has a loop, a synced log on disk and loopback links. Compare
 * results only within one run. Arguments: {@code [directory [seconds [milliseconds added to every
 * sync]]]}.
 */
public final class ThroughputMain {
  private static final int NODES = 3;
  private static final Bytes PAYLOAD = Bytes.copyOf(new byte[128]);
  private static final int[][] CELLS = {
    {1, 1},
    {1, 16},
    {1, 256},
    {1, 1024},
    {8, 64},
    {8, 1024},
    {64, 64},
    {64, 1024},
    {1, 64},
    {8, 512}
  };

  private ThroughputMain() {}

  /** Runs all cells. */
  public static void main(String[] arguments) throws Exception {
    Path directory =
        arguments.length > 0 ? Path.of(arguments[0]) : Files.createTempDirectory("throughput");
    int seconds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 3;
    long addedNanos = arguments.length > 2 ? Integer.parseInt(arguments[2]) * 1_000_000L : 0;
    System.out.println("groups outstanding entries/s p50_us p99_us syncs/s/node entries/sync");
    for (int[] cell : CELLS) {
      Path here = Files.createTempDirectory(directory, "cell");
      System.out.println(measure(here, cell[0], cell[1], seconds, addedNanos));
    }
  }

  private static String measure(
      Path directory, int groups, int outstanding, int seconds, long addedNanos) throws Exception {
    LoopbackTransport network = LoopbackTransport.in(Platform.system());
    List<RaftEndpoint> members = new ArrayList<>();
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      members.add(new RaftId("n" + i));
    }
    for (int i = 0; i < NODES; i++) {
      nodes.add(
          new Node(RaftId.unwrap(members.get(i)), directory.resolve("n" + i), network, addedNanos));
    }
    for (Node from : nodes) {
      nodes.forEach(from::connect);
    }
    for (Node node : nodes) {
      node.start(groups, members);
    }
    Load load = new Load(nodes, groups);
    for (int i = 0; i < outstanding; i++) {
      load.propose(i % groups + 1L);
    }
    // The first half warms up.
    Thread.sleep(seconds * 500L);
    long syncs = load.syncs();
    load.begin();
    Thread.sleep(seconds * 1_000L);
    String result = load.end(groups, outstanding, seconds, load.syncs() - syncs);
    for (Node node : nodes) {
      node.close();
    }
    return result;
  }

  /** A state machine that discards its commands. */
  private record Sink(GroupLog log) implements StateMachine {
    @Override
    public Object runOperation(long index, Object operation) {
      return index;
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
      log.appliedDurably(index);
      chunks.accept(Operation.of(Bytes.EMPTY));
    }

    @Override
    public void installSnapshot(long index, List<Object> chunks) {}

    @Override
    public Object getNewTermOperation() {
      return Operation.of(Bytes.EMPTY);
    }
  }

  private static final class Node implements LoopListener {
    final NodeId id;
    final MmapLog physical;
    final SharedLog log;
    final PeerTransport peers;
    final MessageRouter router;
    final LoopThreads driver;
    final Endpoint endpoint;
    final List<RaftGroup> groups = new ArrayList<>();
    final AtomicInteger syncs = new AtomicInteger();

    Node(NodeId id, Path directory, LoopbackTransport network, long addedNanos) {
      this.id = id;
      physical = MmapLog.open(MmapLogOptions.at(directory));
      log = SharedLog.open(physical, 1L << 30, SharedLogListener.NONE);
      router = new MessageRouter(id, 0, HeapShare.WHOLE);
      peers = network.peer();
      endpoint = peers.listen(ListenOptions.at(new Endpoint("localhost", 0)), router).endpoint();
      Barrier barrier =
          new Barrier() {
            @Override
            public long written() {
              return log.written();
            }

            @Override
            public void sync() {
              log.sync();
              if (addedNanos > 0) {
                LockSupport.parkNanos(addedNanos);
              }
              syncs.incrementAndGet();
            }
          };
      driver =
          LoopThreads.start(
              Threads.system(),
              id.text(),
              lane ->
                  new RaftLoop(
                      Platform.system().clock(), 10, barrier, lane, router.outbox(), this));
    }

    void connect(Node other) {
      if (other != this) {
        router.connect(
            other.id,
            new MessageRouter.Links(
                peers.link(other.endpoint, "", id.text()),
                peers.link(other.endpoint, "", id.text())));
      }
    }

    void start(int count, List<RaftEndpoint> members) {
      Random random = new Random(id.text().hashCode());
      for (long number = 1; number <= count; number++) {
        GroupLog mine = log.group(number);
        RaftGroup.Parts parts =
            new RaftGroup.Parts(
                new GroupStore(new StoredGroup(mine), new PayloadBudget(64 << 20)),
                new Sink(mine),
                random::nextLong,
                report -> {});
        RaftGroup group =
            RaftGroup.create(
                number,
                driver.loop(),
                GroupOptions.defaults().maxPending(4_096),
                parts,
                new RaftId(id),
                members);
        groups.add(group);
        router.join(group);
        group.start().join();
      }
    }

    boolean leads(long group) {
      return new RaftId(id)
          .equals(groups.get((int) group - 1).node().getTerm().getLeaderEndpoint());
    }

    @Override
    public void halted(Throwable why) {
      why.printStackTrace();
    }

    void close() {
      groups.forEach(group -> group.terminate().join());
      peers.close();
      driver.close();
      physical.close();
    }
  }

  /** A closed-loop workload: each committed proposal starts the next. */
  private static final class Load {
    private final List<Node> nodes;
    private final RaftGroup[] leaders;
    private final AtomicLong done = new AtomicLong();
    private final long[] latencies = new long[1 << 22];
    private final AtomicInteger measured = new AtomicInteger();
    private volatile boolean measuring;
    private volatile boolean ended;

    Load(List<Node> nodes, int groups) throws Exception {
      this.nodes = nodes;
      leaders = new RaftGroup[groups];
      for (int i = 0; i < groups; i++) {
        int group = i;
        Awaits.until(
            "a leader",
            () -> {
              for (Node node : nodes) {
                if (node.leads(group + 1L)) {
                  leaders[group] = node.groups.get(group);
                }
              }
              return leaders[group] != null;
            });
      }
    }

    void propose(long group) {
      long began = System.nanoTime();
      var unused =
          leaders[(int) group - 1]
              .node()
              .replicate(Operation.of(PAYLOAD))
              .whenComplete((result, failure) -> committed(group, began, failure));
    }

    private void committed(long group, long began, Throwable failure) {
      if (failure != null && !ended) {
        System.out.println("a proposal failed, so the results are invalid: " + failure);
        return;
      }
      if (measuring) {
        done.incrementAndGet();
        int at = measured.getAndIncrement();
        if (at < latencies.length) {
          latencies[at] = System.nanoTime() - began;
        }
      }
      if (!ended) {
        propose(group);
      }
    }

    long syncs() {
      return nodes.stream().mapToLong(node -> node.syncs.get()).sum();
    }

    void begin() {
      measuring = true;
    }

    String end(int groups, int outstanding, int seconds, long syncs) {
      measuring = false;
      ended = true;
      int count = Math.min(measured.get(), latencies.length);
      if (count == 0) {
        return "%6d %11d nothing was committed".formatted(groups, outstanding);
      }
      long[] sorted = Arrays.copyOf(latencies, count);
      Arrays.sort(sorted);
      return "%6d %11d %9d %6d %6d %12d %12.1f"
          .formatted(
              groups,
              outstanding,
              done.get() / seconds,
              sorted[count / 2] / 1_000,
              sorted[(int) (count * 0.99)] / 1_000,
              syncs / NODES / seconds,
              done.get() * (double) NODES / Math.max(1, syncs));
    }
  }
}
