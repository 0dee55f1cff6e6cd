package dev.quoin.kv.internal.status;

/**
 * The names of the facts with which a node describes itself. {@link StatusFacts} reads them. A new
 * value on which a program decides belongs in {@link dev.quoin.kv.spi.message.MemberStatus}.
 */
public final class Facts {
  /** The prefix of the facts in which a node describes a problem, one sentence each. */
  public static final String WARNING = "warning_";

  /**
   * The fact that lists the nodes that are joining or draining, as {@code n4=joining,n2=draining}.
   */
  public static final String NODE_STATES = "node_states";

  /** The prefix of the facts that describe the move of a replica; the group's number follows. */
  public static final String MOVE = "move_";

  /** The prefix of the facts that describe the progress of a split; the pool's name follows. */
  public static final String SPLIT = "split_";

  /** The fact that lists the pools whose split has not reached its cutover. */
  public static final String SPLITTING = "splitting";

  /** The prefix of the facts with a keyspace's quota in bytes; the keyspace's name follows. */
  public static final String QUOTA = "quota_";

  /** The prefix of the facts with the size in bytes of a keyspace that has a quota. */
  public static final String SIZE = "size_";

  /** The prefix of the facts that inform or advise the operator, one sentence each. */
  public static final String NOTE = "note_";

  /**
   * The prefix of the warnings about a replica that missed its split; the group's number follows.
   */
  public static final String UNFILLED = WARNING + "unfilled_";

  /** The prefix of the warnings about a node's certificates, such as one that expires soon. */
  public static final String CERTIFICATE = WARNING + "certificate_";

  /** The prefix of those certificate warnings that make it unsafe to restart a node. */
  public static final String UNUSABLE_CERTIFICATE = CERTIFICATE + "unusable_";

  /** The fact with the earliest expiry among a node's certificates, in ISO 8601. */
  public static final String CERTIFICATES_VALID_UNTIL = "certificates_valid_until";

  /** The fact that lists the zones of the nodes, as {@code n1=a,n2=b}. */
  public static final String ZONES = "zones";

  /**
   * The fact that is {@code running} during a compaction on request, and then its error, if any.
   */
  public static final String COMPACTION = "compaction";

  /** Followed by a keyspace's name, the fact with its capacity in words. */
  public static final String CAPACITY = "capacity_";

  /** Followed by a keyspace's name, the fact with the number of entries that the node evicted. */
  public static final String EVICTIONS = "evictions_";

  /** Followed by the name of a draining node, the number of groups that prevent its removal. */
  public static final String UNDRAINED = "undrained_";

  /** The fact that says why no node may stop now, in phrases that "; " joins, or {@link #SAFE}. */
  public static final String STOP_OBSTACLES = "stop_obstacles";

  /** The value of {@link #STOP_OBSTACLES} if any one node may stop. */
  public static final String SAFE = "none";

  /** The fact that lists the nodes whose peer ports refuse connections. */
  public static final String STOPPED_NODES = "stopped_nodes";

  /** The fact that lists the nodes that do not answer this node's heartbeats. */
  public static final String UNREACHABLE_NODES = "unreachable_nodes";

  /** The prefix of the facts with the status of an eventual pool; the pool's name follows. */
  public static final String EVENTUAL = "eventual_";

  /** The prefix of the facts about a node's backups. */
  public static final String BACKUP = "backup_";

  /** The fact by which a standalone node identifies its store until it restarts. */
  public static final String INSTANCE = "instance";

  private Facts() {}
}
