package dev.quoin.kv.consensus.raft.wire;

import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.loop.Outbox;
import dev.quoin.kv.spi.codec.BinaryWriter;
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
 * A loop's messages to other nodes, written into frames as they come: per node one for what is
 * small, which so holds the heartbeats of all groups, and one for what is not, on a link of its
 * own. A frame leaves at the end of the turn, or when it is large enough.
 *
 * <p>A request to append carries as many of its entries as fit: MicroRaft counts them, whatever
 * their size, and the follower's answer says how far they went.
 */
final class PeerOutbox implements Outbox {
  /** From how many bytes on a message would hold up small ones behind it. */
  private static final int BULK_BYTES = 16 << 10;

  /** From how many bytes on a frame is sent before the turn ends. */
  private static final int FRAME_BYTES = 256 << 10;

  /** The most that the entries of one request may hold, unless it is one entry. */
  static final int MAX_ENTRY_BYTES = 4 << 20;

  /** About what a message, or an entry of it, holds beside its payload. */
  private static final int OVERHEAD_BYTES = 32;

  /** The frames to one node. */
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
      int entries = message instanceof AppendEntriesRequest append ? fitting(append) : 0;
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

    /** Sends what is there; what a link does not take is lost, and asked for again. */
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

  PeerOutbox(MessageRouter router) {
    this.router = router;
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    NodeId member = (NodeId) target;
    peers.computeIfAbsent(member.node(), Peer::new).add(member, message);
  }

  @Override
  public void flush() {
    peers.values().forEach(Peer::flush);
    peers.keySet().removeIf(id -> !isReachable(id));
  }

  @Override
  public boolean isReachable(RaftEndpoint target) {
    return router.linksTo(((NodeId) target).node()) != null;
  }

  private static int fitting(AppendEntriesRequest append) {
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
