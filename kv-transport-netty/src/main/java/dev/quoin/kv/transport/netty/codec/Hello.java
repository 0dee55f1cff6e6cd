package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.spi.transport.Credentials;
import io.netty.buffer.ByteBuf;

/**
 * The first message of a connection, sent by the side that connects.
 *
 * <pre>
 * 0                   6        8        9         10         14          18     19
 * +-------------------+--------+--------+---------+----------+-----------+------+---------+------+
 * | F5 51 4B 56 0D 0A | length | lowest | highest | features | max frame | role | cluster | node |
 * +-------------------+--------+--------+---------+----------+-----------+------+---------+------+
 *   magic               of the   versions           bits       bytes             text      text
 *                       rest
 * </pre>
 *
 * <p>The magic bytes cannot be mistaken for text, because F5 is invalid in UTF-8. They end with
 * CRLF so that a line-based server that is contacted by mistake responds immediately.
 *
 * @param lowest the oldest supported protocol version
 * @param highest the newest supported protocol version
 * @param features a bit set of optional features: {@link #HEARTBEATS} and {@link #TUPLE_ROUTES}
 * @param maxFrameBytes the maximum frame size that the sender accepts
 * @param role {@link #CLIENT} or {@link #PEER}
 * @param clusterId the expected cluster ID, or empty to accept any cluster
 * @param node the name of the connecting node, or empty for a client
 * @param credentials the user name and password, sent as two texts after the node name; omitted for
 *     an anonymous client
 */
public record Hello(
    int lowest,
    int highest,
    int features,
    int maxFrameBytes,
    int role,
    String clusterId,
    String node,
    Credentials credentials) {
  /** The protocol version that this build implements. */
  public static final int VERSION = 1;

  /** The role of a client, which sends requests. */
  public static final int CLIENT = 1;

  /** The role of a node that connects to another node. */
  public static final int PEER = 2;

  /** The feature of a client that wants pongs while a large request of its own is arriving. */
  public static final int HEARTBEATS = 1;

  /** The feature of a client that can read a shard map with the route {@code tuple}. */
  public static final int TUPLE_ROUTES = 2;

  /** Returns a hello for the current protocol version, without credentials. */
  public static Hello of(int maxFrameBytes, int role, String clusterId, String node) {
    return new Hello(VERSION, VERSION, 0, maxFrameBytes, role, clusterId, node, Credentials.NONE);
  }

  public Hello withFeatures(int bits) {
    return new Hello(lowest, highest, bits, maxFrameBytes, role, clusterId, node, credentials);
  }

  public Hello withCredentials(Credentials caller) {
    return new Hello(lowest, highest, features, maxFrameBytes, role, clusterId, node, caller);
  }

  /** Writes this message, including its envelope. */
  public void write(ByteBuf buffer) {
    Handshake.write(
        buffer,
        out -> {
          out.unsignedByte(lowest);
          out.unsignedByte(highest);
          out.fixedInt(features);
          out.fixedInt(maxFrameBytes);
          out.unsignedByte(role);
          out.text(clusterId);
          out.text(node);
          if (!credentials.isNone()) {
            out.text(credentials.name());
            out.text(credentials.password());
          }
        });
  }

  /** Reads a message that {@link Handshake#isComplete} has confirmed to be complete. */
  public static Hello read(ByteBuf buffer) {
    FrameReader in = Handshake.fields(buffer);
    Hello hello =
        new Hello(
            in.unsignedByte(),
            in.unsignedByte(),
            in.fixedInt(),
            in.fixedInt(),
            in.unsignedByte(),
            in.text(),
            in.text(),
            in.remaining() == 0 ? Credentials.NONE : new Credentials(in.text(), in.text()));
    in.skip();
    return hello;
  }
}
