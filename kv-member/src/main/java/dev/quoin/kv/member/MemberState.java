package dev.quoin.kv.member;

/** The state of a {@link KvMember}. {@link KvMember#problem} gives the details. */
public enum MemberState {
  /** The member has not been ready since its node started, because it is joining or catching up. */
  STARTING,

  /** The cluster has formed, and the member serves calls. */
  READY,

  /** The member was ready, but is now cut off from the majority, or its client cannot connect. */
  UNAVAILABLE,

  /**
   * The node has stopped after an error that is not the disk's, such as an {@link
   * OutOfMemoryError}, and the member is starting it again. Calls go to the other members.
   */
  RESTARTING,

  /**
   * The node has stopped for good, because its disk has failed, its directory is wrong, or it could
   * not be restarted. Calls go to the other members until the application restarts.
   */
  FAILED,

  /** The application has closed the member. */
  CLOSED
}
