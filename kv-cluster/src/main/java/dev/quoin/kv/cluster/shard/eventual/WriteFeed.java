package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Pushes fast writes to the other replicas, batched per {@link #tick}. There is no hinted handoff:
 * writes for an unreachable or slow node are dropped, and that node fetches them later through
 * {@link Repair}. Thread-safe.
 */
public final class WriteFeed {
  private static final int MAX_QUEUED_BYTES = 32 << 20;

  /** The approximate memory of a cell's objects. */
  private static final int CELL_BYTES = 128;

  private static final long MESSAGE_BYTES = 512 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record Write(long group, List<Cell> cells, long bytes, UnreplicatedWrites.Push push) {}

  private final class PeerQueue {
    final String id;
    final Queue<Write> queue = new ConcurrentLinkedQueue<>();
    final AtomicLong bytes = new AtomicLong();
    final AtomicLong cells = new AtomicLong();
    final SerialTask sending = new SerialTask(this::send);
    volatile boolean isBusy;

    PeerQueue(String id) {
      this.id = id;
    }

    private void send() {
      String node = others.name(id);
      if (isBusy || queue.isEmpty()) {
        return;
      } else if (node == null || !others.isLive(id)) {
        queue.clear();
        bytes.set(0);
        cells.set(0);
        return;
      }
      Map<Long, List<Cell>> next = new TreeMap<>();
      List<Write> sent = new ArrayList<>();
      long size = 0;
      while (size < MESSAGE_BYTES) {
        Write write = queue.poll();
        if (write == null) {
          break;
        }
        next.computeIfAbsent(write.group(), group -> new ArrayList<>()).addAll(write.cells());
        sent.add(write);
        size += write.bytes();
        cells.addAndGet(-write.cells().size());
      }
      bytes.addAndGet(-size);
      isBusy = true;
      var _ =
          calls
              .push(node, next, clock.nanos() + TIMEOUT.toNanos())
              .whenComplete((accepted, failure) -> {
                for (Write write : failure == null ? sent : List.<Write>of()) {
                  if (accepted.contains(write.group())) {
                    write.push().settle();
                  }
                }
                isBusy = false;
                if (bytes.get() >= MESSAGE_BYTES) {
                  sending.run();
                }
              });
    }
  }

  private final EventualCalls calls;
  private final PeerDirectory others;
  private final Clock clock;
  private final HeapShare heap;
  private final Map<String, PeerQueue> queues = new ConcurrentHashMap<>();

  public WriteFeed(EventualCalls calls, PeerDirectory others, Clock clock, HeapShare heap) {
    this.heap = heap;
    this.calls = calls;
    this.others = others;
    this.clock = clock;
  }

  void push(String id, long group, List<Cell> cells, UnreplicatedWrites.Push push) {
    PeerQueue peer = queues.computeIfAbsent(id, PeerQueue::new);
    long size = PendingWrites.bytes(cells);
    long maxQueuedBytes =
        Math.min(MAX_QUEUED_BYTES, Share.EVENTUAL_FEED.of(heap) / Math.max(1, queues.size()));
    long queued = peer.bytes.getAndAdd(size);
    if (queued > 0 && queued + size + (long) CELL_BYTES * peer.cells.get() > maxQueuedBytes) {
      peer.bytes.addAndGet(-size);
      return;
    }
    peer.cells.addAndGet(cells.size());
    peer.queue.add(new Write(group, cells, size, push));
    if (peer.bytes.get() >= MESSAGE_BYTES) {
      peer.sending.run();
    }
  }

  /** Sends the queued writes. Should be called on each tick of the node. */
  public void tick() {
    queues.values().forEach(peer -> peer.sending.run());
  }
}
