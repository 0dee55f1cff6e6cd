package dev.quoin.kv.consensus.raft.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.PeerLink;
import java.util.ArrayList;
import java.util.List;

/** A link that records the frames sent over it. */
final class RecordingLink implements PeerLink {
  final List<Bytes> sent = new ArrayList<>();
  final List<Long> channels = new ArrayList<>();

  @Override
  public boolean send(long group, Bytes payload) {
    channels.add(group);
    return sent.add(payload);
  }

  List<Frame> frames() {
    return sent.stream().map(Frame::decode).toList();
  }

  @Override
  public void close() {}
}
