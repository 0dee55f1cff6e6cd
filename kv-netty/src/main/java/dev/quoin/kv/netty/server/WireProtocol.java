package dev.quoin.kv.netty.server;

import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;

/**
 * A protocol that a listener understands, beside others on the same port. Thread-safe: one object
 * serves all connections, from several event loops.
 */
public interface WireProtocol {
  /** Returns the name of the protocol, for people: lower case, no spaces. */
  String name();

  /**
   * Returns whether a connection that begins with these bytes speaks this protocol.
   *
   * @param firstBytes at least one byte; the reader index is left where it is
   */
  Match recognise(ByteBuf firstBytes);

  /**
   * Adds the protocol's handlers at the end of a connection's pipeline. On return they are handed,
   * as if just read, the first bytes that were looked at. What they throw, or let pass, ends the
   * connection.
   *
   * <p>A handler may be handed a {@link DrainEvent} or, as the peer may close its half of the
   * connection, a {@link io.netty.channel.socket.ChannelInputShutdownEvent}: without an answer to
   * the latter the connection stays open.
   */
  void install(ChannelPipeline pipeline, ConnectionContext context);

  /**
   * Returns {@code why} in a form that a peer of this protocol can show, to be sent instead of any
   * answer before the connection is closed: for a connection that is one too many.
   */
  ByteBuf refusal(ByteBufAllocator allocator, KvException why);

  /**
   * Returns whether the handlers of this protocol tell the peer of a {@link DrainEvent}, so that it
   * sends no more and closes the connection. Otherwise the server reads no more requests, and
   * closes as soon as those it has are answered.
   */
  default boolean announcesDrain() {
    return false;
  }
}
