package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Operation;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Encodes requests and decodes responses, which arrive in request order. Stateless. */
interface Format {
  /** The outcome of a request: an error message, or null on success. */
  record Reply(@Nullable String problem) {
    static final Reply OK = new Reply(null);
  }

  /** Appends a request to the buffer. */
  void write(ByteBuf out, Operation operation, byte[] key, byte[] value);

  /** Consumes one response, or returns null without consuming anything if it is incomplete. */
  @Nullable Reply read(ByteBuf in, Operation operation, int valueLength);
}
