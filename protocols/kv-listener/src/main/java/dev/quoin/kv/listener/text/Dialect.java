package dev.quoin.kv.listener.text;

import dev.quoin.kv.listener.server.ConnectionEvent;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The parser of a text protocol, with the state of one connection. Used only on its event loop. */
public interface Dialect {
  /**
   * Parses and consumes the next command. Until the command is complete, each call receives the
   * same bytes followed by new ones, so an implementation may remember its progress as an offset
   * from the reader index.
   *
   * @param in the unconsumed input, owned by the caller
   * @param ended whether the client has closed its side of the connection
   * @return the first step of the command, or null if the command is incomplete
   */
  @Nullable Step next(ByteBuf in, boolean ended);

  /**
   * Returns whether a push message is pending. Push messages are written between replies or, on an
   * idle connection, after {@link ConnectionEvent#PUSH}.
   */
  default boolean hasPush() {
    return false;
  }

  /** Writes the next pending push message. Called only while a reply would have room. */
  default void writePush(ByteBuf out) {}
}
