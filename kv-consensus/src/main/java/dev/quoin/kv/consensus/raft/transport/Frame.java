package dev.quoin.kv.consensus.raft.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.internal.wire.MembershipCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.NodeId;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of Raft messages that is sent over a link as one unit.
 *
 * <pre>
 *   format (1 byte) | from | to | envelope | envelope | … to the end
 *   envelope:  sender's join number | recipient's join number | message
 * </pre>
 *
 * @param from the sending node
 * @param to the receiving node and incarnation; other incarnations must ignore the frame
 * @param envelopes the messages in sending order
 */
record Frame(NodeId from, NodeId to, List<Envelope> envelopes) {
  /** A message and the group member that it is addressed to. */
  record Envelope(NodeId to, RaftMessage message) {}

  private static final int FORMAT = 1;

  /** Returns a writer that contains the frame header. */
  static BinaryWriter begin(NodeId from, NodeId to) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    return out.text(from.text()).text(to.text());
  }

  /** Writes a message, limiting an AppendEntries request to its first {@code entries} entries. */
  static void add(BinaryWriter out, NodeId to, RaftMessage message, int entries) {
    out.number(RaftId.unwrap(message.getSender()).joined()).number(to.joined());
    MessageCodec.encode(out, message, entries);
  }

  /** Decodes a frame into views of the input, or throws INVALID_ARGUMENT or FORMAT_TOO_NEW. */
  static Frame decode(Bytes bytes) {
    BinaryReader in = new BinaryReader(bytes, "Raft frame");
    in.format(FORMAT);
    NodeId from = MembershipCodec.id(in);
    NodeId to = MembershipCodec.id(in);
    List<Envelope> envelopes = new ArrayList<>();
    while (in.remaining() > 0) {
      NodeId sender = member(in, from);
      NodeId recipient = member(in, to);
      envelopes.add(new Envelope(recipient, MessageCodec.decode(in, new RaftId(sender))));
    }
    return new Frame(from, to, envelopes);
  }

  private static NodeId member(BinaryReader in, NodeId node) {
    long joined = in.number();
    if (joined < 0 || node.joined() != 0) {
      throw in.malformed("join number " + joined + " is invalid for node " + node);
    }
    return joined == 0 ? node : node.joined(joined);
  }
}
