package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;

/** Sends a loop's messages to other nodes. Confined to the loop thread; never blocks. */
public interface Outbox {
  /** Queues a message to be sent by the next {@link #flush}. Delivery is not guaranteed. */
  void send(RaftEndpoint target, RaftMessage message);

  /** Sends the queued messages. Called at the end of every turn. */
  void flush();

  /** Returns whether this node has links to the target. */
  boolean isReachable(RaftEndpoint target);
}
