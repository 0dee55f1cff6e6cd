package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.tck.Awaits;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that write one entry after another, each by whatever node is open to them, as servers
 * take nothing more before they stop.
 */
final class Writers {
  private final int shards;
  private final List<Cluster> open = new CopyOnWriteArrayList<>();
  private final Map<Cluster, AtomicInteger> asked = new ConcurrentHashMap<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong next = new AtomicLong();
  private volatile boolean ended;
  final AtomicLong written = new AtomicLong();
  final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  Writers(int shards) {
    this.shards = shards;
  }

  void opens(Cluster node) {
    open.add(node);
  }

  /** Gives a node nothing more, and returns when it has answered what it was given. */
  void closes(Cluster node) throws Exception {
    open.remove(node);
    Awaits.until("it has answered", () -> askedOf(node).get() == 0);
  }

  private AtomicInteger askedOf(Cluster node) {
    return asked.computeIfAbsent(node, one -> new AtomicInteger());
  }

  private Cluster choose(long number) {
    while (true) {
      List<Cluster> now = List.copyOf(open);
      Cluster node = now.get((int) (number % now.size()));
      askedOf(node).incrementAndGet();
      if (open.contains(node)) {
        return node;
      }
      askedOf(node).decrementAndGet();
    }
  }

  void begin(int clients) {
    for (int i = 0; i < clients; i++) {
      inFlight.incrementAndGet();
      write();
    }
  }

  void end() {
    ended = true;
  }

  boolean haveEnded() {
    return inFlight.get() == 0;
  }

  private void write() {
    write(next.incrementAndGet());
  }

  /**
   * Writes again where the leader has gone meanwhile, as clients do: twice the same is the same.
   */
  private void write(long number) {
    Cluster node = choose(number);
    Bytes key = Bytes.utf8("w" + number);
    Command put = new PutOperation(1, key, key, Condition.ALWAYS, 0);
    var unused =
        node.shard(number % shards + 1)
            .submit(Submission.of(put), World.deadline())
            .whenCompleteAsync(
                (applied, failure) -> {
                  askedOf(node).decrementAndGet();
                  if (failure == null) {
                    written.incrementAndGet();
                  } else if (isOfLeader(failure)) {
                    write(number);
                    return;
                  } else {
                    failures.add(failure);
                  }
                  if (ended || failure != null) {
                    inFlight.decrementAndGet();
                  } else {
                    write();
                  }
                });
  }

  private static boolean isOfLeader(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof KvException told && told.code() == ErrorCode.UNAVAILABLE;
  }
}
