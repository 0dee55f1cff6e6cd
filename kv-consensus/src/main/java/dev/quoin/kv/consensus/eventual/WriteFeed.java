package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.core.state.Cell;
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
 * Tells other nodes of fast writes, many in one message: what came since the last {@link #tick}.
 * Nothing is kept for a node that is not there, or too slow; it finds out by {@link Repair} what it
 * lacks. Thread-safe.
 */
public final class WriteFeed {
  private static final long MAX_QUEUED_BYTES = 32L << 20;
  private static final long MESSAGE_BYTES = 512 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record Write(long group, List<Cell> cells, long bytes) {}

  private final class Way {
    final String id;
    final Queue<Write> queue = new ConcurrentLinkedQueue<>();
    final AtomicLong bytes = new AtomicLong();
    final SerialTask sending = new SerialTask(this::send);
    volatile boolean isBusy;

    Way(String id) {
      this.id = id;
    }

    private void send() {
      String node = others.name(id);
      if (isBusy || queue.isEmpty()) {
        return;
      } else if (node == null || !others.isThere(id)) {
        queue.clear();
        bytes.set(0);
        return;
      }
      Map<Long, List<Cell>> next = new TreeMap<>();
      long size = 0;
      while (size < MESSAGE_BYTES) {
        Write write = queue.poll();
        if (write == null) {
          break;
        }
        next.computeIfAbsent(write.group(), group -> new ArrayList<>()).addAll(write.cells());
        size += write.bytes();
      }
      bytes.addAndGet(-size);
      isBusy = true;
      var unused =
          calls
              .tell(node, next, clock.nanos() + TIMEOUT.toNanos())
              .whenComplete(
                  (answer, failure) -> {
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
  private final Map<String, Way> ways = new ConcurrentHashMap<>();

  /** Makes a feed that has told nobody of anything. */
  public WriteFeed(EventualCalls calls, PeerDirectory others, Clock clock) {
    this.calls = calls;
    this.others = others;
    this.clock = clock;
  }

  void tell(String id, long group, List<Cell> cells) {
    Way way = ways.computeIfAbsent(id, Way::new);
    long size = PendingWrites.bytes(cells);
    if (way.bytes.addAndGet(size) > MAX_QUEUED_BYTES) {
      way.bytes.addAndGet(-size);
      return;
    }
    way.queue.add(new Write(group, cells, size));
    if (way.bytes.get() >= MESSAGE_BYTES) {
      way.sending.run();
    }
  }

  /** Sends what there is. Call it every 10 to 50 ms. */
  public void tick() {
    ways.values().forEach(way -> way.sending.run());
  }
}
