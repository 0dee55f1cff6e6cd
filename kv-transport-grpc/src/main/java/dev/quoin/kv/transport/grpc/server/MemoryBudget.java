package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.internal.call.PostponedReads;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Request;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that one listener uses for incoming requests and unread responses. Thread-safe.
 *
 * <p>When the budget is exhausted, a connection may still reserve its fair share, so that one
 * connection cannot starve the others. Total use can therefore reach twice the limit.
 *
 * <p>A Multiplex stream may exceed both limits by a quarter, to receive a message and to reject its
 * calls. An exhausted budget then fails single calls instead of the stream that carries them.
 */
public final class MemoryBudget {

  private final long limit;
  private final AtomicLong taken = new AtomicLong();
  private final AtomicInteger accounts = new AtomicInteger();

  private final PostponedReads.Limit readResponses;

  MemoryBudget(long limit) {
    this.limit = limit;
    this.readResponses = new PostponedReads.Limit(Share.GRPC_READ_RESPONSES.of(limit));
  }

  /** Returns a budget sized for a node's heap and for requests of up to {@code maxFrameBytes}. */
  public static MemoryBudget of(int maxFrameBytes, HeapShare heap) {
    // Halved, because the fair shares may add as much again. The rest is for the overhead of calls.
    long minBytes = HeapShare.minListenerBytes(maxFrameBytes) / 2 + (1 << 20);
    return new MemoryBudget(Math.max(minBytes, Share.GRPC_LISTENER.of(heap)));
  }

  /** Returns an account for a new connection. Close it when the connection closes. */
  Account openAccount() {
    accounts.incrementAndGet();
    return new Account();
  }

  long taken() {
    return taken.get();
  }

  /** The memory reserved by one connection. */
  final class Account {
    private final AtomicLong own = new AtomicLong();

    PostponedReads newPostponedReads() {
      return new PostponedReads(readResponses);
    }

    /** Returns how much the values that this connection's writes return may take. */
    long writeResultBytes() {
      return Share.CONNECTION_WRITE_RESULTS.of(limit);
    }

    /**
     * Returns the charge for a decoded request. Its keys count only up to half of the limit, so
     * that an idle listener has room for every request.
     */
    long decodedBytes(long messageBytes, Request request) {
      long keyBytes = (long) RequestKeys.DECODED_KEY_BYTES * RequestKeys.count(request);
      return Math.max(messageBytes, Math.min(messageBytes + keyBytes, limit / 2));
    }

    /**
     * Returns the charge for parsing and executing a request with very many keys. The largest ones
     * take most of the limit, so that they run one at a time.
     */
    long parsingBytes(long keys) {
      return Math.min(keys * RequestKeys.HEAP_PER_KEY / 2, limit / 4 * 3);
    }

    /** Reserves more memory, or reserves nothing and returns false if over budget. */
    boolean tryReserve(long bytes) {
      return tryReserve(bytes, limit);
    }

    /** Like {@link #tryReserve(long)}, but may use the headroom of Multiplex streams. */
    boolean tryReserveHeadroom(long bytes) {
      return tryReserve(bytes, limit + limit / 4);
    }

    private boolean tryReserve(long bytes, long max) {
      long all = taken.addAndGet(bytes);
      long ownTotal = own.addAndGet(bytes);
      if (all <= max || ownTotal <= max / Math.max(1, accounts.get())) {
        return true;
      }
      release(bytes);
      return false;
    }

    /** Returns whether this is at least half of what all connections have reserved. */
    boolean isMostOfTheBudget(long bytes) {
      return 2 * bytes >= taken.get();
    }

    void release(long bytes) {
      own.addAndGet(-bytes);
      taken.addAndGet(-bytes);
    }

    /** Called when the connection has closed. Its calls release their own reservations. */
    void close() {
      accounts.decrementAndGet();
    }
  }
}
