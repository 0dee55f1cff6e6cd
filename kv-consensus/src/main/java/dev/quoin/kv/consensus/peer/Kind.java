package dev.quoin.kv.consensus.peer;

/**
 * The numbers of what nodes ask each other, which go over the wire: never used again for something
 * else.
 */
public final class Kind {
  /** Carry out a command, at the leader of its group. */
  public static final int SUBMIT = 1;

  /** Read from a replica. */
  public static final int READ = 2;

  /** Up to where a linearizable read must see, at the leader of the group. */
  public static final int READ_INDEX = 3;

  /** Open a snapshot of a replica. */
  public static final int SNAPSHOT_OPEN = 4;

  /** Read a part of a snapshot. */
  public static final int SNAPSHOT_READ = 5;

  /** Hold a replica's state still, to be compared with an older one. */
  public static final int DIFFERENCE_OPEN = 6;

  /** Read what is different in a part of such a state. */
  public static final int DIFFERENCE_PAGE = 7;

  /** As {@link #SUBMIT}, with the trace that the command is part of. */
  public static final int SUBMIT_TRACED = 8;

  /** Take note of which traces an entry is part that will be in the log of a group. */
  public static final int TRACED_ENTRY = 9;

  /** Say who you are, as I do. */
  public static final int GREET = 16;

  /** Say what you know of the catalog. */
  public static final int CATALOG_READ = 17;

  /** Carry out a change of the catalog, at the node that leads it. */
  public static final int CATALOG_CHANGE = 18;

  /** Hand the leadership of a group to a node. */
  public static final int HAND_OVER = 19;

  /** Say how you are doing, for people. */
  public static final int REPORT = 20;

  /** Carry out a command on an eventual shard. */
  public static final int WRITE = 21;

  /** Take writes of an eventual shard in, durably. */
  public static final int STORE = 22;

  /** Say which writes of some keys are the newest that an eventual shard has. */
  public static final int FIND = 23;

  /** Take writes of eventual shards in, when it suits. */
  public static final int TELL = 24;

  /** Say whether an eventual shard has the same as mine. */
  public static final int COMPARE = 25;

  /** Say what mine lacks of what an eventual shard has. */
  public static final int MISSING = 26;

  /** Read from the replicas of this node for a backup. */
  public static final int EXPORT = 27;

  /** Say which of some transactions this node still coordinates. */
  public static final int COORDINATED = 28;

  /** Pass a request on to a node that the sender cannot reach. */
  public static final int RELAY = 29;

  /** Return the changes of a group before a position, for watches. */
  public static final int HISTORY = 30;

  private Kind() {}
}
