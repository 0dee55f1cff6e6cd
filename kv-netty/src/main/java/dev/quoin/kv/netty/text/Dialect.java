package dev.quoin.kv.netty.text;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The grammar of one connection, with what it remembers between reads. For its event loop only. */
public interface Dialect {
  /**
   * Takes the next command off the front of what has arrived. It is handed the same bytes again,
   * and more behind them, until it has taken them: what it found out about the part of a command it
   * may remember by distance from the reader index.
   *
   * @param in what has arrived and was not taken; belongs to the caller
   * @param ended whether nothing will follow
   * @return what is to be done for it, or null if no command is whole yet
   */
  @Nullable Step next(ByteBuf in, boolean ended);

  /**
   * Returns whether there is something to say that nobody has asked for. It is said between two
   * replies; if nothing else goes on, on a {@link NewsEvent}.
   */
  default boolean hasNews() {
    return false;
  }

  /** Says a part of that: what follows waits until the peer reads. */
  default void tellNews(ByteBuf out) {}
}
