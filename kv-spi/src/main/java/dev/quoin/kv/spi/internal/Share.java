package dev.quoin.kv.spi.internal;

/**
 * The table of all shares of the heap. A row gives a {@link Kind}, the numerator and denominator of
 * a fraction, and optionally a maximum in bytes. The owner of a share counts its own bytes, and
 * rejects, waits or evicts at the limit, so there is no counter that all requests contend for.
 *
 * <p>The {@linkplain Kind#QUEUE queues} of a node together fit into the heap that the stores leave
 * free. {@code ShareTest} checks that sum. Thread-safe.
 */
public enum Share {
  /** The default budget, which leaves room for the application. */
  GUEST_BUDGET(Kind.STATE, 1, 2),
  /** The budget of the {@code kv} command, and of a cluster node beyond its fixed needs. */
  SERVER_BUDGET(Kind.STATE, 4, 5),
  /** The least budget of a cluster node, for a heap that barely exceeds those needs. */
  MIN_NODE_BUDGET(Kind.STATE, 1, 4),
  /** The default limit of one engine's indexes. */
  ENGINE_INDEXES(Kind.STATE, 7, 10),
  /** A saved hash index that is loaded. */
  SAVED_HASH_INDEX(Kind.STATE, 1, 2),
  EMPTY_REPLICAS(Kind.STATE, 5, 8),
  REPLICA_SESSIONS(Kind.STATE, 1, 8),
  PREPARED_TRANSACTIONS(Kind.STATE, 1, 8),
  ONE_NEAR_CACHE(Kind.STATE, 1, 16, 2047 << 20),
  /** Each of the 64 pooled buffers for single writes. */
  ONE_WRITE_BUFFER(Kind.STATE, 1, 2048, 256 << 10),

  /** Requests in flight, by default. */
  REQUESTS(Kind.QUEUE, 1, 8, 128 << 20),
  /** The stored values that running calls hold. */
  READ_VALUES(Kind.QUEUE, 1, 8),
  HISTORY(Kind.QUEUE, 1, 16, 256 << 20),
  /** The changes of the log entries that are being applied. */
  APPLYING(Kind.QUEUE, 1, 16),
  /** Committed entries that wait to be applied. */
  UNAPPLIED_ENTRIES(Kind.QUEUE, 1, 32),
  /** The entries of all Raft logs, without their payloads. */
  RAFT_ENTRIES(Kind.QUEUE, 1, 16),
  RAFT_PAYLOADS(Kind.QUEUE, 1, 64, 32 << 20),
  /** Received messages that wait for the Raft loop. */
  RAFT_MESSAGES(Kind.QUEUE, 1, 16, 256 << 20),
  UNSENT_REPLIES(Kind.QUEUE, 1, 64, 64 << 20),
  /** The writes that eventual replicas have yet to log and merge. */
  EVENTUAL_WRITES(Kind.QUEUE, 1, 16),
  /** The eventual writes that wait to be sent, which the peers share evenly. */
  EVENTUAL_FEED(Kind.QUEUE, 1, 16),
  /** The keys that Redis commands collect over several pages. */
  COLLECTED_KEYS(Kind.QUEUE, 1, 32, 256 << 20),
  /** The lists of ranges that open snapshots may read. */
  SNAPSHOT_RANGES(Kind.QUEUE, 1, 32),

  /** The commands that a node logs, sends or applies in one step. */
  BATCH(Kind.SINGLE, 1, 128, 4 << 20),
  /**
   * A write to a cluster is in its request, its command, its log entry and the engine's batch at
   * once.
   */
  CLUSTER_WRITE(Kind.SINGLE, 1, 8),
  EMBEDDED_WRITE(Kind.SINGLE, 1, 6),
  EMBEDDED_GET_ALL(Kind.SINGLE, 1, 2),
  /** The first entries that a page reads from all its shards at once. */
  PAGE_OF_SHARDS(Kind.SINGLE, 1, 16, 1 << 30),
  TRANSACTION_RESULTS(Kind.SINGLE, 1, 16),
  /**
   * The replaced values that one write collects for watches: enough for a step of a range deletion.
   */
  PREVIOUS_VALUES(Kind.SINGLE, 1, 8, 16 << 20),
  /** The changes that one store keeps for watches until they are synced. */
  UNSYNCED_CHANGES(Kind.SINGLE, 1, 64, 64 << 20),
  REDIS_KEYS(Kind.SINGLE, 1, 8, 16 << 20),
  REDIS_TRANSACTION(Kind.SINGLE, 1, 8, 32 << 20),
  RESTORE_READ_AHEAD(Kind.SINGLE, 1, 64, 32 << 20),
  /** One replica's part of {@link #UNAPPLIED_ENTRIES}. */
  REPLICA_UNAPPLIED_ENTRIES(Kind.SINGLE, 1, 256, 8 << 20),
  /** One replica's part of {@link #EVENTUAL_WRITES}. */
  REPLICA_EVENTUAL_WRITES(Kind.SINGLE, 1, 64, 64 << 20),
  /** The free heap that closing waits for after an {@link OutOfMemoryError}. */
  CLOSING(Kind.SINGLE, 1, 16, 8 << 20),

  NETTY_LISTENER(Kind.BUFFERS, 1, 4),
  /** Smaller, because gRPC copies each response into buffers whose sizes are powers of two. */
  GRPC_LISTENER(Kind.BUFFERS, 1, 6),
  /** The unsent messages of one connection or link. */
  NETTY_SEND_QUEUE(Kind.BUFFERS, 1, 16, 32 << 20),

  /** The large responses to reads. Less than the half at which slow clients are disconnected. */
  NETTY_READ_RESPONSES(Kind.OF_LISTENER, 3, 8),
  /** The same for gRPC, which leaves the rest for requests and small responses. */
  GRPC_READ_RESPONSES(Kind.OF_LISTENER, 3, 4),
  /**
   * One connection's part of either: a quarter of the listener's memory with Netty, and half with
   * gRPC.
   */
  CONNECTION_READ_RESPONSES(Kind.OF_LISTENER, 2, 3),
  /** The values that the writes of one connection return. */
  CONNECTION_WRITE_RESULTS(Kind.OF_LISTENER, 1, 2),
  /** The memory in use at which a listener stops reading pipelined commands. */
  PIPELINES(Kind.OF_LISTENER, 7, 8),
  /**
   * The pipeline of one connection. It has a maximum because each copy of its buffer delays the
   * other connections of the event loop.
   */
  CONNECTION_PIPELINE(Kind.OF_LISTENER, 3, 4, 96 << 20),
  /** Replaces {@link #PIPELINES} for those that begin while others have long held the memory. */
  LATE_PIPELINES(Kind.OF_LISTENER, 5, 4),
  /** One such pipeline. */
  CONNECTION_LATE_PIPELINE(Kind.OF_LISTENER, 1, 8, 96 << 20),

  STANDALONE_SESSIONS(Kind.OF_BUDGET, 1, 4),
  /** The unfinished asynchronous calls of one client or store. */
  ASYNC_CALLS(Kind.OF_BUDGET, 1, 2),
  /**
   * Those that a client has sent. A transport may copy each, whereas waiting calls can share a
   * value.
   */
  CALLS_IN_FLIGHT(Kind.OF_BUDGET, 1, 4),
  /** The large results of reads that wait for their continuations. */
  LARGE_RESULTS(Kind.OF_BUDGET, 1, 4),
  /** The values that asynchronous writes return, until their continuations run. */
  WRITE_RESULTS(Kind.OF_BUDGET, 1, 4),
  /** The other results that wait for theirs. */
  CALLBACKS(Kind.OF_BUDGET, 1, 4),
  JCACHE_EVENTS(Kind.OF_BUDGET, 1, 8),
  /**
   * How far old versions of indexes may exceed the budget. They take no larger part of the heap
   * outside it.
   */
  OLD_INDEX_MARGIN(Kind.OF_BUDGET, 1, 4),

  NEAR_CACHES(Kind.OF_SPARE_BUDGET, 1, 4),
  /** Lowers {@link #REPLICA_SESSIONS} as the budget fills. */
  SPARE_FOR_SESSIONS(Kind.OF_SPARE_BUDGET, 1, 3),
  /** Lowers {@link #RAFT_ENTRIES} as the budget fills. */
  SPARE_FOR_RAFT_ENTRIES(Kind.OF_SPARE_BUDGET, 1, 8);

  /** What a share limits, and what it is a fraction of. */
  enum Kind {
    /** The memory budget, or state within it. A fraction of the heap. */
    STATE,
    /**
     * Data that passes through a node. A fraction of the heap, which shrinks as the stores grow.
     * Its owner always admits one item, however large.
     */
    QUEUE,
    /** One call, step or replica. A fraction of the heap, which never shrinks. */
    SINGLE,
    /** Network buffers. A fraction of the heap or of the direct memory, whichever is smaller. */
    BUFFERS,
    /** A fraction of a listener's memory, or of the part of it that the row names. */
    OF_LISTENER,
    /** A fraction of the budget of the process. */
    OF_BUDGET,
    /** A fraction of what the stores leave of that budget. */
    OF_SPARE_BUDGET
  }

  /** The queues have their full shares while this part of the heap is free. */
  private static final double AMPLE = 7.0 / 8;

  /** The part of its share that a queue keeps even if a store has outgrown its budget. */
  private static final double MIN_SCALE = 1.0 / 8;

  private static volatile double queueScale = 1;

  final Kind kind;
  private final int numerator;
  private final int denominator;
  private final long maxBytes;

  Share(Kind kind, int numerator, int denominator) {
    this(kind, numerator, denominator, Long.MAX_VALUE);
  }

  Share(Kind kind, int numerator, int denominator, long maxBytes) {
    this.kind = kind;
    this.numerator = numerator;
    this.denominator = denominator;
    this.maxBytes = maxBytes;
  }

  /** Returns this share of a size, in full. */
  public long of(long baseBytes) {
    return Math.min(maxBytes, baseBytes / denominator * numerator);
  }

  /** Returns this share of a node's memory. That of a queue changes, so ask at every use. */
  public long of(HeapShare heap) {
    return switch (kind) {
      case STATE, SINGLE -> of(heap.heapBytes());
      case QUEUE -> of(shrunk(heap.heapBytes()));
      case BUFFERS -> of(Math.min(heap.heapBytes(), HeapShare.directBytes()));
      case OF_LISTENER, OF_BUDGET, OF_SPARE_BUDGET ->
          throw new IllegalStateException(this + " is not a share of the heap");
    };
  }

  /** Returns this share of the whole heap. */
  public long ofHeap() {
    return of(HeapShare.WHOLE);
  }

  /**
   * Returns what remains of a limit that was set for this queue: it shrinks like the share, but not
   * below it.
   */
  public long lower(long limitBytes) {
    return Math.min(limitBytes, Math.max(ofHeap(), shrunk(limitBytes)));
  }

  private static long shrunk(long bytes) {
    return (long) ((double) bytes * queueScale);
  }

  /** Sizes the queues of the process for the heap that its stores now take. */
  public static void setStoredBytes(long bytes) {
    queueScale = queueScale((double) bytes / (double) HeapShare.WHOLE.heapBytes());
  }

  /**
   * Returns the part of their shares that the queues get if the stores take this part of the heap.
   */
  static double queueScale(double stored) {
    return Math.max(MIN_SCALE, Math.min(1, (1 - stored) / AMPLE));
  }
}
