package dev.quoin.kv.tck.replication;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A minimal store with the guarantees of a replicated one: three nodes that share a single map. A
 * partitioned node serves weak reads from a copy taken when it was cut off. While any node is
 * faulty, some writes end in doubt.
 */
final class SingleCopy implements ReplicatedStore {
  /** A defect to inject. */
  enum Defect {
    NONE,
    /** A partitioned node serves linearizable reads from its stale copy. */
    STALE_READS,
    /** A resumed node answers queued reads from its state before the pause. */
    STALE_AFTER_PAUSE,
    /** Killing a node loses the latest writes. */
    LOSES_WRITES,
    /** Killing all nodes loses the latest writes. */
    LOSES_WRITES_IF_ALL_KILLED,
    /** Killing a node undoes the latest deletes. */
    LOSES_DELETES,
    /** A write whose response was lost is applied again. */
    DOUBLES_WRITES,
    /** The writes of a batch become visible one by one. */
    DIRTY_BATCHES,
    /** A batch across several routes is accepted. */
    CROSSES_ROUTES,
    /** Sequential reads ignore what the session has already seen. */
    FORGETS_SESSIONS,
    /** A partitioned node never catches up. */
    DIVERGES,
    /** A scan omits an entry at each page boundary while a node is faulty. */
    SCANS_WITH_GAPS,
    /** An applied write is reported as NOT_APPLIED. */
    DENIES_WRITES,
    /** Some writes fail with INTERNAL while a node is faulty. */
    FAILS_WITH_INTERNAL,
    /** The store declares no faults, but does not reject their injection. */
    ACCEPTS_UNDECLARED_FAULTS
  }

  /** The state of one node. */
  static final class Node {
    boolean stopped;
    boolean cut;
    boolean paused;

    /** The copy of the map that was taken when this node was last cut off or paused. */
    NavigableMap<Bytes, Entry> localCopy = new TreeMap<>();

    long localIndex;

    boolean isHealthy() {
      return !stopped && !cut && !paused;
    }
  }

  final Defect defect;
  private final Map<String, Node> nodes = new TreeMap<>();
  private NavigableMap<Bytes, Entry> entries = new TreeMap<>();
  private NavigableMap<Bytes, Entry> olderEntries = new TreeMap<>();
  private long index;
  private long writes;

  SingleCopy(Defect defect) {
    this.defect = defect;
    for (String name : List.of("n1", "n2", "n3")) {
      nodes.put(name, new Node());
    }
  }

  @Override
  public Set<Fault> faults() {
    return defect == Defect.ACCEPTS_UNDECLARED_FAULTS ? Set.of() : EnumSet.allOf(Fault.class);
  }

  @Override
  public List<String> nodes() {
    return List.copyOf(nodes.keySet());
  }

  @Override
  public Kv client() {
    return new SingleCopyKv(this, List.copyOf(nodes.values()));
  }

  @Override
  public Kv client(String name) {
    return new SingleCopyKv(this, List.of(node(name)));
  }

  private Node node(String name) {
    Node node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("node: " + name + " (expected: " + nodes() + ")");
    }
    return node;
  }

  private void takeLocalCopy(Node node) {
    node.localCopy = new TreeMap<>(entries);
    node.localIndex = index;
  }

  @Override
  public synchronized void kill(String name) {
    node(name).stopped = true;
    boolean all = nodes.values().stream().allMatch(node -> node.stopped);
    if (defect == Defect.LOSES_WRITES || (defect == Defect.LOSES_WRITES_IF_ALL_KILLED && all)) {
      entries = new TreeMap<>(olderEntries);
    } else if (defect == Defect.LOSES_DELETES) {
      olderEntries.forEach(entries::putIfAbsent);
    }
  }

  @Override
  public synchronized void restart(String name) {
    node(name).stopped = false;
  }

  @Override
  public synchronized void cut(String name) {
    takeLocalCopy(node(name));
    node(name).cut = true;
  }

  @Override
  public synchronized void heal(String name) {
    node(name).cut = defect == Defect.DIVERGES;
  }

  @Override
  public synchronized void pause(String name) {
    takeLocalCopy(node(name));
    node(name).paused = true;
  }

  @Override
  public synchronized void resume(String name) {
    node(name).paused = false;
    notifyAll();
  }

  /** Returns whether any node is stopped, cut off or paused. */
  synchronized boolean hasFaultyNode() {
    return !nodes.values().stream().allMatch(Node::isHealthy);
  }

  /** Returns a healthy node if the client knows one, and otherwise its first node. */
  private static Node choose(List<Node> known) {
    return known.stream().filter(Node::isHealthy).findFirst().orElse(known.get(0));
  }

  /** Waits while the node is paused, and returns whether it had to wait. */
  private boolean awaitResumed(Node node, long deadlineNanos) {
    boolean waited = false;
    while (node.paused) {
      waited = true;
      long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      if (left <= 0) {
        throw KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "the node is paused");
      }
      try {
        wait(left);
      } catch (InterruptedException e) {
        throw KvException.notApplied(ErrorCode.CANCELLED, "interrupted", e);
      }
    }
    if (node.stopped) {
      throw KvException.notApplied(ErrorCode.UNAVAILABLE, "the node is stopped");
    }
    return waited;
  }

  /** Returns whether the node may serve this read from its local copy. */
  private boolean mayReadLocally(Node node, SingleCopyKv client, Consistency consistency) {
    return switch (consistency) {
      case LINEARIZABLE -> defect == Defect.STALE_READS;
      case SEQUENTIAL -> defect == Defect.FORGETS_SESSIONS || client.seen <= node.localIndex;
      default -> true;
    };
  }

  /** Reads from a partitioned node if its copy is recent enough, and otherwise from any node. */
  synchronized <T> T read(
      SingleCopyKv client,
      Consistency consistency,
      long deadlineNanos,
      Function<NavigableMap<Bytes, Entry>, T> read) {
    Node node =
        client.nodes.stream()
            .filter(each -> each.cut && !each.stopped && mayReadLocally(each, client, consistency))
            .findFirst()
            .orElse(choose(client.nodes));
    boolean late = awaitResumed(node, deadlineNanos) && defect == Defect.STALE_AFTER_PAUSE;
    boolean local = node.cut || late;
    if (node.cut && !mayReadLocally(node, client, consistency)) {
      throw KvException.notApplied(ErrorCode.UNAVAILABLE, "cut off");
    }
    client.seen = Math.max(client.seen, local ? node.localIndex : index);
    return read.apply(local ? node.localCopy : entries);
  }

  /**
   * The state on which a write operates.
   *
   * @param entries the map
   * @param version the version of the write
   */
  record WriteContext(NavigableMap<Bytes, Entry> entries, Version version) {}

  synchronized <T> T write(
      SingleCopyKv client, long deadlineNanos, Function<WriteContext, T> write) {
    Node node = choose(client.nodes);
    awaitResumed(node, deadlineNanos);
    if (node.cut) {
      throw KvException.notApplied(ErrorCode.UNAVAILABLE, "cut off");
    }
    writes++;
    if (writes % 10 == 0) {
      olderEntries = new TreeMap<>(entries);
    }
    boolean injectFault = writes % 7 == 0 && hasFaultyNode();
    if (injectFault && defect == Defect.FAILS_WITH_INTERNAL) {
      throw KvException.notApplied(ErrorCode.INTERNAL, "injected internal error");
    }
    if (injectFault && writes % 2 == 0) {
      throw new KvException(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "the request was lost");
    }
    T answer = write.apply(new WriteContext(entries, new Version(++index, 0)));
    if (injectFault && defect == Defect.DOUBLES_WRITES) {
      answer = write.apply(new WriteContext(entries, new Version(++index, 0)));
    } else if (injectFault) {
      throw new KvException(
          ErrorCode.UNAVAILABLE,
          defect == Defect.DENIES_WRITES ? Outcome.NOT_APPLIED : Outcome.IN_DOUBT,
          "the response was lost");
    }
    client.seen = index;
    return answer;
  }

  /** Briefly releases the lock, so that other calls can see an incomplete write. */
  @SuppressWarnings("WaitNotInLoop") // There is no condition to wait for.
  synchronized void yieldLock() {
    try {
      wait(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized String describe() {
    return "one copy of " + entries.size() + " entries, version " + index;
  }

  @Override
  public void close() {}
}
