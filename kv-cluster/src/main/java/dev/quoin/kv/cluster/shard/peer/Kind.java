package dev.quoin.kv.cluster.shard.peer;

/** The request types of the peer protocol. The numbers are sent between nodes and never reused. */
public final class Kind {
  /** Executes a command on its group's leader. */
  public static final int SUBMIT = 1;

  /** Reads from a replica. */
  public static final int READ = 2;

  /** Gets the read index for a linearizable read from a group's leader. */
  public static final int READ_INDEX = 3;

  /** Opens a snapshot of a replica for a transfer of files. */
  public static final int SNAPSHOT_OPEN = 4;

  /** Reads a chunk of a snapshot. */
  public static final int SNAPSHOT_READ = 5;

  /** Opens a snapshot of a replica for a transfer of entries. */
  public static final int DIFFERENCE_OPEN = 6;

  /** Reads a page of a transfer of entries. */
  public static final int DIFFERENCE_PAGE = 7;

  /** Like {@link #SUBMIT}, with the command's trace context. */
  public static final int SUBMIT_TRACED = 8;

  /** Announces the trace contexts of an entry that is about to be proposed. */
  public static final int TRACED_ENTRY = 9;

  /** Gets the {@link Standing} of a node's replicas in several groups. */
  public static final int STANDINGS = 10;

  /** Like {@link #READ}, for several replicas of a node. */
  public static final int READ_MANY = 11;

  /** Exchanges heartbeats, which identify the two nodes to each other. */
  public static final int HEARTBEAT = 16;

  /** Reads a node's copy of the catalog. */
  public static final int CATALOG_READ = 17;

  /** Executes a catalog command on the catalog's leader. */
  public static final int CATALOG_CHANGE = 18;

  /** Transfers a group's leadership to a node. */
  public static final int TRANSFER_LEADERSHIP = 19;

  /** Gets a node's status report for operators. */
  public static final int REPORT = 20;

  /** Executes a command on an eventual shard. */
  public static final int WRITE = 21;

  /** Stores writes durably on a replica of an eventual shard. */
  public static final int STORE = 22;

  /** Gets an eventual replica's newest writes for the given keys. */
  public static final int FIND = 23;

  /** Pushes writes to eventual replicas without confirming that they are stored. */
  public static final int PUSH_WRITES = 24;

  /** Checks whether an eventual replica has the same data as the sender. */
  public static final int COMPARE = 25;

  /** Gets the writes that an eventual replica has and the sender lacks. */
  public static final int MISSING = 26;

  /** Reads from a node's replicas for a backup. */
  public static final int EXPORT = 27;

  /** Asks which of the given transactions a node still coordinates. */
  public static final int COORDINATED = 28;

  /** Forwards a request to a node that the sender cannot reach. */
  public static final int RELAY = 29;

  /** Gets a group's changes before a position, for watches. */
  public static final int HISTORY = 30;

  /**
   * Gets a node's free disk space, the size of its replicas, and the writes that it has admitted.
   */
  public static final int USAGE = 31;

  /** Gets the digest of a range of a Raft replica at one log index. */
  public static final int DIGEST = 32;

  /** Has a Raft replica rebuilt that differs from the majority. */
  public static final int REBUILD = 33;

  /** Like {@link #SUBMIT}, for several puts and deletes. See {@link ForwardedWrites}. */
  public static final int SUBMIT_MANY = 34;

  /** Like {@link #SUBMIT}, for a part of an exchange, which a full node may still admit. */
  public static final int SUBMIT_EXCHANGE = 35;

  /** Gets committed entries from a replica's log. See {@link LogPage}. */
  public static final int ENTRIES = 40;

  /** Gets where the data of a Raft replica came from. */
  public static final int PROVENANCE = 41;

  /** Informs a Raft replica that a comparison has confirmed its data, or has left it in dispute. */
  public static final int VERDICT = 42;

  private Kind() {}
}
