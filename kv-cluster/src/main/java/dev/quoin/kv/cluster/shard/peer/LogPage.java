package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.List;

/**
 * Committed entries from the log of another replica, for one that Raft can no longer send them to.
 *
 * @param first the index of the first entry. The sender keeps its log from there on for a while
 * @param commands the payloads of consecutive entries; empty for an entry without a command
 */
public record LogPage(long first, List<Bytes> commands) {
  /** Counted for every entry, which limits the number of small ones in a page. */
  public static final int ENTRY_BYTES = 256;

  /**
   * A request for entries, which also asks the sender to keep them.
   *
   * @param node the name of the requester
   * @param from the first index. If the sender lacks it, or if it is 0, the sender returns no
   *     entries and keeps those that follow its current state
   * @param maxBytes the size at which the page is full; 0 only renews the request to keep the log
   */
  public record Request(String node, long from, int maxBytes) {
    Bytes encode() {
      return new BinaryWriter().text(node).number(from).number(maxBytes).finish();
    }

    static Request decode(Bytes input) {
      BinaryReader in = new BinaryReader(input, "request for log entries");
      return new Request(
          in.text("node", NodeId.MAX_BYTES),
          in.number(),
          in.number("size", 0, PeerCalls.MAX_BYTES));
    }
  }

  public LogPage {
    commands = List.copyOf(commands);
  }

  /** Returns the size of the commands. */
  public int bytes() {
    return commands.stream().mapToInt(Bytes::length).sum();
  }

  /** Returns the index that follows the last entry. */
  public long next() {
    return first + commands.size();
  }

  /** Returns whether the page has reached the requested size, so that more entries may follow. */
  public boolean isFull(int maxBytes) {
    return bytes() + (long) ENTRY_BYTES * commands.size() >= maxBytes;
  }

  public Bytes encode() {
    BinaryWriter out = new BinaryWriter().number(first);
    return out.list(commands, out::bytes).finish();
  }

  public static LogPage decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "log entries");
    return new LogPage(
        in.number(), in.list("entries", each -> each.bytes("entry", PeerCalls.MAX_BYTES)));
  }
}
