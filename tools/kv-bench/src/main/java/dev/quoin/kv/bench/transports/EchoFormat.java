package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Operation;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Sends a bare value and reads it back, to measure the overhead of sockets and Netty. */
final class EchoFormat implements Format {
  @Override
  public void write(ByteBuf out, Operation operation, byte[] key, byte[] value) {
    out.writeBytes(value);
  }

  @Override
  public @Nullable Reply read(ByteBuf in, Operation operation, int valueLength) {
    if (in.readableBytes() < valueLength) {
      return null;
    }
    in.skipBytes(valueLength);
    return Reply.OK;
  }
}
