package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;

/**
 * The replies that a link has rejected because it was reconnecting or full. Links are one-way, so a
 * request can arrive while its reply cannot leave, and the caller would then wait until its
 * deadline. Thread-safe.
 */
final class UnsentReplies {
  /** By then the caller has timed out, or has noticed that this node is silent. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final HeapShare heap;

  UnsentReplies(HeapShare heap) {
    this.heap = heap;
  }

  private record Reply(String node, CallMessage message, long sinceNanos) {
    long bytes() {
      return message.payload().length() + 128L;
    }
  }

  private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();

  /** Keeps a reply, or drops it if the others use all the memory. */
  void add(String node, CallMessage message, long nowNanos) {
    if (bytes.get() < Share.UNSENT_REPLIES.of(heap)) {
      Reply reply = new Reply(node, message, nowNanos);
      bytes.addAndGet(reply.bytes());
      replies.add(reply);
    }
  }

  /** Offers the replies to {@code send}, but none to a node after one was rejected. */
  void flush(BiPredicate<String, CallMessage> send, long nowNanos) {
    if (replies.isEmpty()) {
      return;
    }
    Set<String> unreachable = new HashSet<>();
    for (Reply reply : List.copyOf(replies)) {
      boolean isExpired = nowNanos - reply.sinceNanos > MAX_AGE_NANOS;
      if (!isExpired
          && (unreachable.contains(reply.node) || !send.test(reply.node, reply.message))) {
        unreachable.add(reply.node);
      } else if (replies.remove(reply)) {
        bytes.addAndGet(-reply.bytes());
      }
    }
  }
}
