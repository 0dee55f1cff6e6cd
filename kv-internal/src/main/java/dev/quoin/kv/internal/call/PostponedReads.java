package dev.quoin.kv.internal.call;

import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the large responses to reads that one connection of a node has yet to send. Thread-safe.
 *
 * <p>The size of a response is known only after the read. So a response that does not fit is
 * dropped, and its read is repeated when there is room. A connection may always hold one response.
 * It therefore waits only for its own client, and needs no wake-up from other connections.
 */
public final class PostponedReads {
  /** A response up to this size is never postponed, and is not counted here. */
  public static final int MAX_SMALL_BYTES = 16 << 10;

  /** Keeps the repetitions from filling the node's queues, which would reject them. */
  private static final int MAX_REPEATING = 32;

  private final Limit limit;
  private final SerialTask admit = new SerialTask(this::repeatWaiting);

  // Guarded by this.
  private final Set<Read> waiting = new LinkedHashSet<>();
  private long heldBytes;
  private int repeating;

  /** Written under the lock, and read for every request. */
  private volatile boolean isBackedUp;

  /** The room that the connections of a listener share. */
  public static final class Limit {
    private final long maxBytes;
    private final AtomicLong heldBytes = new AtomicLong();

    public Limit(long maxBytes) {
      this.maxBytes = maxBytes;
    }
  }

  public PostponedReads(Limit limit) {
    this.limit = limit;
  }

  /** Returns whether a request is a read that returns values, and so may be postponed. */
  public static boolean appliesTo(Request request) {
    return switch (request.type()) {
      case GET, GET_ALL, LOAD, SCAN, WATCH, READ_SNAPSHOT, MANY -> !request.isWrite();
      case TRANSACT -> request.isReadOnlyTransaction();
      default -> false;
    };
  }

  /** Returns the room for a large response, or null if the request must never be postponed. */
  public @Nullable Read newRead(Request request) {
    return appliesTo(request) && !request.isOfLease() ? new Read() : null;
  }

  /**
   * Returns whether reads are waiting for room. The connection's client then sets the pace, so
   * shedding its queued requests would not help.
   */
  public boolean isBackedUp() {
    return isBackedUp;
  }

  private synchronized boolean fits(long bytes) {
    return heldBytes + bytes <= Share.CONNECTION_READ_RESPONSES.of(limit.maxBytes)
        && limit.heldBytes.get() + bytes <= limit.maxBytes;
  }

  private synchronized void hold(Read read, long bytes, boolean isRepeating) {
    heldBytes += bytes - read.bytes;
    limit.heldBytes.addAndGet(bytes - read.bytes);
    repeating += (isRepeating ? 1 : 0) - (read.isRepeating ? 1 : 0);
    read.bytes = bytes;
    read.isRepeating = isRepeating;
  }

  private void repeatWaiting() {
    for (Read next = grantNext(); next != null; next = grantNext()) {
      next.repeat.run();
    }
  }

  private synchronized @Nullable Read grantNext() {
    isBackedUp = !waiting.isEmpty();
    if (waiting.isEmpty() || repeating >= MAX_REPEATING) {
      return null;
    }
    Read first = waiting.iterator().next();
    if (heldBytes > 0 && !fits(first.wantedBytes)) {
      return null;
    }
    waiting.remove(first);
    hold(first, first.wantedBytes, true);
    return first;
  }

  private synchronized boolean keep(Read read, long bytes) {
    if (read.isReleased) {
      return true;
    }
    // A value that grows a little between the reads must not wait again and again.
    boolean isReserved = bytes <= 2 * read.bytes;
    hold(read, 0, false);
    boolean isKept =
        isReserved
            || (waiting.isEmpty()
                ? heldBytes == 0 || fits(bytes)
                : fits(bytes + waiting.iterator().next().wantedBytes));
    hold(read, isKept ? bytes : 0, false);
    read.wantedBytes = bytes;
    return isKept;
  }

  /** The room for the response to one read. Its fields are guarded by the enclosing instance. */
  public final class Read implements ResultRoom {
    private Runnable repeat = () -> {};
    private long bytes;
    private long wantedBytes;
    private boolean isRepeating;
    private boolean isReleased;

    private Read() {}

    /** Counts a response and returns true. Otherwise drop it, and follow with {@link #await}. */
    public boolean tryKeep(long responseBytes) {
      boolean isKept = keep(this, responseBytes);
      admit.run();
      return isKept;
    }

    /**
     * Waits for room for the response that was dropped.
     *
     * @param onRoom repeats the read, on any thread; must neither block nor throw
     */
    public void await(Runnable onRoom) {
      synchronized (PostponedReads.this) {
        if (isReleased) {
          return;
        }
        repeat = onRoom;
        waiting.add(this);
      }
      admit.run();
    }

    @Override
    public void release() {
      synchronized (PostponedReads.this) {
        isReleased = true;
        waiting.remove(this);
        hold(this, 0, false);
      }
      admit.run();
    }
  }
}
