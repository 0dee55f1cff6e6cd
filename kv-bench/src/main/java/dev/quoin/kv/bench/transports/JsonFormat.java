package dev.quoin.kv.bench.transports;

import static dev.quoin.kv.bench.transports.RespFormat.ascii;

import dev.quoin.kv.bench.load.Operation;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The JSON lines protocol, for keys and values that need no escaping. */
final class JsonFormat implements Format {
  private static final byte[] GET = ascii("{\"Get\":{\"key\":\"");
  private static final byte[] SET = ascii("{\"Set\":{\"key\":\"");
  private static final byte[] VALUE = ascii("\",\"value\":\"");
  private static final byte[] END = ascii("\"}}\n");

  /** The length of {@code {"Ok":""}}, the envelope around a value. */
  private static final int ENVELOPE_BYTES = 9;

  @Override
  public void write(ByteBuf out, Operation operation, byte[] key, byte[] value) {
    out.writeBytes(operation == Operation.GET ? GET : SET);
    out.writeBytes(key);
    if (operation == Operation.SET) {
      out.writeBytes(VALUE);
      out.writeBytes(value);
    }
    out.writeBytes(END);
  }

  @Override
  public @Nullable Reply read(ByteBuf in, Operation operation, int valueLength) {
    int line = in.bytesBefore((byte) '\n');
    if (line < 0) {
      return null;
    }
    int start = in.readerIndex();
    in.skipBytes(line + 1);
    boolean done = line > 2 && in.getByte(start + 2) == 'O';
    if (done && (operation == Operation.SET || line == ENVELOPE_BYTES + valueLength)) {
      return Reply.OK;
    }
    return new Reply(in.toString(start, Math.min(line, 200), StandardCharsets.UTF_8));
  }
}
