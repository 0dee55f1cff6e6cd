package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Operation;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The subset of RESP2 that GET and SET need. */
final class RespFormat implements Format {
  private static final byte[] GET = ascii("*2\r\n$3\r\nGET\r\n$");
  private static final byte[] SET = ascii("*3\r\n$3\r\nSET\r\n$");

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void write(ByteBuf out, Operation operation, byte[] key, byte[] value) {
    out.writeBytes(operation == Operation.GET ? GET : SET);
    bulk(out, key);
    if (operation == Operation.SET) {
      out.writeByte('$');
      bulk(out, value);
    }
  }

  private static void bulk(ByteBuf out, byte[] bytes) {
    out.writeBytes(ascii(Integer.toString(bytes.length)));
    out.writeShort('\r' << 8 | '\n');
    out.writeBytes(bytes);
    out.writeShort('\r' << 8 | '\n');
  }

  @Override
  public @Nullable Reply read(ByteBuf in, Operation operation, int valueLength) {
    int line = in.bytesBefore((byte) '\n');
    if (line < 0) {
      return null;
    }
    int start = in.readerIndex();
    byte kind = in.getByte(start);
    if (kind == '$') {
      int length = Integer.parseInt(in.toString(start + 1, line - 2, StandardCharsets.US_ASCII));
      int whole = line + 1 + (length < 0 ? 0 : length + 2);
      if (in.readableBytes() < whole) {
        return null;
      }
      in.skipBytes(whole);
      return operation == Operation.GET && length == valueLength
          ? Reply.OK
          : new Reply("value size: " + length + " bytes (expected: " + valueLength + ")");
    }
    if (kind == '+' && operation == Operation.SET) {
      in.skipBytes(line + 1);
      return Reply.OK;
    }
    String text = in.toString(start, line, StandardCharsets.UTF_8).strip();
    in.skipBytes(line + 1);
    return new Reply(text);
  }
}
