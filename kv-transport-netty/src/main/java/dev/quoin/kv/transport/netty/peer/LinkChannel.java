package dev.quoin.kv.transport.netty.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A socket to which any thread may write, which spares it from waking the event loop. It uses NIO,
 * because the JDK's channels, unlike Netty's native ones, may be closed during such a write.
 */
final class LinkChannel extends NioSocketChannel {
  private final ReentrantLock lock = new ReentrantLock();

  /** The bytes of {@link #tryWrite} that the socket has not taken yet. */
  @GuardedBy("lock")
  private final ByteBuf unsent = Unpooled.buffer(0);

  /** Whether the socket has taken everything that was flushed. */
  @GuardedBy("lock")
  private boolean isDrained;

  /**
   * Writes a frame past the pipeline, without blocking. The event loop sends any part that does not
   * fit in the socket's buffer, before everything else. A failure closes the channel.
   *
   * @param frame appends the frame to a buffer, or appends nothing and throws
   * @return false, without having called {@code frame}, if another write is in progress
   */
  boolean tryWrite(Consumer<ByteBuf> frame) {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      if (!isDrained) {
        return false;
      }
      frame.accept(unsent.clear());
      isDrained = tryWriteUnsent();
      if (!isDrained) {
        var _ = writeAndFlush(Unpooled.EMPTY_BUFFER);
      }
    } finally {
      lock.unlock();
    }
    return true;
  }

  @GuardedBy("lock")
  private boolean tryWriteUnsent() {
    try {
      return writeUnsent();
    } catch (IOException | OutOfMemoryError e) {
      // The event loop repeats the write, and closes the channel if that fails too.
      return false;
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer flushed) throws Exception {
    lock.lock();
    try {
      isDrained = false;
      if (writeUnsent()) {
        super.doWrite(flushed);
        isDrained = flushed.isEmpty();
      } else {
        incompleteWrite(true);
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean writeUnsent() throws IOException {
    if (unsent.isReadable()) {
      unsent.readBytes(javaChannel(), unsent.readableBytes());
    }
    return !unsent.isReadable();
  }
}
