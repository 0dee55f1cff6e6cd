package dev.quoin.kv.consensus.raft.transport;

import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.Outbox;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.transport.PeerLink;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Batches a loop's outgoing messages into two frames per node: one for small messages, such as the
 * heartbeats of all groups, and one for large messages, which uses a separate link. A frame is sent
 * at the end of the turn, or earlier if it grows large.
 *
 * <p>MicroRaft limits an AppendEntries request by entry count only, so entries beyond a size limit
 * are left out. The follower's response tells the leader where to continue.
 */
final class PeerOutbox implements Outbox {
  /** The size at which a message uses the bulk link, so that it does not delay small messages. */
  static final int BULK_BYTES = 64 << 10;

  /** The size at which a frame is sent without waiting for the end of the turn. */
  private static final int FRAME_BYTES = 256 << 10;

  /** The maximum size of the entries in one request. A single entry may be larger. */
  static final int MAX_ENTRY_BYTES = (int) Share.BATCH.ofHeap();

  /** The estimated size of a message or entry, excluding its payload. */
  private static final int OVERHEAD_BYTES = 32;

  /** The pending frames for one node. */
  private final class Peer {
    final NodeId id;
    @Nullable BinaryWriter urgent;
    int urgentBytes;
    @Nullable BinaryWriter bulk;
    int bulkBytes;

    Peer(NodeId id) {
      this.id = id;
    }

    void add(NodeId member, RaftMessage message) {
      int entries = message instanceof AppendEntriesRequest append ? entriesThatFit(append) : 0;
      int bytes = OVERHEAD_BYTES + payload(message, entries);
      if (bytes >= BULK_BYTES) {
        bulk = bulk == null ? Frame.begin(router.self(), id) : bulk;
        Frame.add(bulk, member, message, entries);
        bulkBytes += bytes;
      } else {
        urgent = urgent == null ? Frame.begin(router.self(), id) : urgent;
        Frame.add(urgent, member, message, entries);
        urgentBytes += bytes;
      }
      if (urgentBytes >= FRAME_BYTES || bulkBytes >= FRAME_BYTES) {
        flush();
      }
    }

    /** Sends the pending frames. A frame that a link rejects is dropped, and Raft retries. */
    void flush() {
      MessageRouter.Links links = router.linksTo(id);
      send(links == null ? null : links.urgent(), urgent);
      send(links == null ? null : links.bulk(), bulk);
      urgent = null;
      bulk = null;
      urgentBytes = 0;
      bulkBytes = 0;
    }

    private void send(@Nullable PeerLink link, @Nullable BinaryWriter frame) {
      if (link != null && frame != null) {
        link.send(router.channel(), frame.finish());
      }
    }
  }

  private final MessageRouter router;
  private final Map<NodeId, Peer> peers = new HashMap<>();
  private boolean hasQueued;

  PeerOutbox(MessageRouter router) {
    this.router = router;
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    NodeId member = RaftId.unwrap(target);
    peers.computeIfAbsent(member.node(), Peer::new).add(member, message);
    hasQueued = true;
  }

  @Override
  public void flush() {
    if (hasQueued) {
      hasQueued = false;
      peers.values().forEach(Peer::flush);
      peers.keySet().removeIf(id -> router.linksTo(id) == null);
    }
  }

  @Override
  public boolean isReachable(RaftEndpoint target) {
    return router.linksTo(RaftId.unwrap(target).node()) != null;
  }

  private static int entriesThatFit(AppendEntriesRequest append) {
    List<LogEntry> entries = append.getLogEntries();
    long bytes = 0;
    int count = 0;
    for (LogEntry entry : entries) {
      bytes += length(entry);
      if (bytes > MAX_ENTRY_BYTES && count > 0) {
        break;
      }
      count++;
    }
    return count;
  }

  private static int payload(RaftMessage message, int entries) {
    int bytes = 0;
    if (message instanceof AppendEntriesRequest append) {
      for (LogEntry entry : append.getLogEntries().subList(0, entries)) {
        bytes += length(entry);
      }
    } else if (message instanceof InstallSnapshotRequest install) {
      SnapshotChunk chunk = install.getSnapshotChunk();
      bytes = chunk == null ? 0 : RaftCodec.encode(chunk.getOperation()).length();
    }
    return bytes;
  }

  private static int length(LogEntry entry) {
    return OVERHEAD_BYTES + RaftCodec.length(entry.getOperation());
  }
}
