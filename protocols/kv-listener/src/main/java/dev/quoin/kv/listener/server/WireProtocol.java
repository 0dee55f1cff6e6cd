package dev.quoin.kv.listener.server;

import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;

/**
 * A protocol that a listener serves, possibly on the same port as others. Implementations must be
 * thread-safe: one instance serves all connections on several event loops.
 */
public interface WireProtocol {
  /** Returns the display name of the protocol, in lower case and without spaces. */
  String name();

  /**
   * Returns whether a connection that starts with these bytes uses this protocol.
   *
   * @param firstBytes at least one byte; the reader index must not be changed
   */
  Match recognise(ByteBuf firstBytes);

  /**
   * Appends the protocol's handlers to a connection's pipeline. The handlers then receive the bytes
   * that were used for detection. An exception that they throw or propagate closes the connection.
   *
   * <p>The handlers may receive {@link ConnectionEvent#DRAIN}, and a {@link
   * io.netty.channel.socket.ChannelInputShutdownEvent} when the client half-closes. After a
   * half-close the connection stays open until a handler closes it.
   */
  void install(ChannelPipeline pipeline, ConnectionContext context);

  /**
   * Encodes {@code why} as an error of this protocol, to be sent just before the connection is
   * closed, for example because the connection limit was reached.
   */
  ByteBuf refusal(ByteBufAllocator allocator, KvException why);

  /**
   * Returns whether the handlers respond to {@link ConnectionEvent#DRAIN} by asking the client to
   * stop sending and disconnect. If not, they must drop further input, and the server closes the
   * connection once its in-flight requests have completed.
   */
  default boolean announcesDrain() {
    return false;
  }

  /**
   * Returns whether ordinary clients pause within a request, or send for a long time before they
   * read. If so, neither counts against an admitted client while there is memory to spare.
   */
  default boolean allowsPauses() {
    return false;
  }
}
