package dev.quoin.kv.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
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

/** Clients that write continuously, each time through one of the nodes that accept requests. */
final class Writers {
  private final int shards;
  private final List<Cluster> open = new CopyOnWriteArrayList<>();
  private final Map<Cluster, AtomicInteger> requests = new ConcurrentHashMap<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong next = new AtomicLong();
  private volatile boolean ended;
  final AtomicLong written = new AtomicLong();
  final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  Writers(int shards) {
    this.shards = shards;
  }

  void addNode(Cluster node) {
    open.add(node);
  }

  /** Stops sending to a node and waits for its in-flight requests, as a server does at shutdown. */
  void removeNode(Cluster node) throws Exception {
    open.remove(node);
    Awaits.until("the node has no requests in flight", () -> requestsAt(node).get() == 0);
  }

  private AtomicInteger requestsAt(Cluster node) {
    return requests.computeIfAbsent(node, _ -> new AtomicInteger());
  }

  private Cluster choose(long number) {
    while (true) {
      List<Cluster> now = List.copyOf(open);
      Cluster node = now.get((int) (number % now.size()));
      requestsAt(node).incrementAndGet();
      if (open.contains(node)) {
        return node;
      }
      requestsAt(node).decrementAndGet();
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

  /** Retries after a leader change, which is safe because the write is idempotent. */
  private void write(long number) {
    Cluster node = choose(number);
    Bytes key = Bytes.utf8("w" + number);
    Command put = new PutOperation(1, key, key, Condition.ALWAYS, 0);
    var _ =
        node.shard(number % shards + 1)
            .submit(Submission.of(put), TestCluster.deadline())
            .whenCompleteAsync((applied, failure) -> {
              requestsAt(node).decrementAndGet();
              if (failure == null) {
                written.incrementAndGet();
              } else if (isUnavailable(failure)) {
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

  private static boolean isUnavailable(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof KvException known && known.code() == ErrorCode.UNAVAILABLE;
  }
}
