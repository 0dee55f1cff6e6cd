package dev.quoin.kv.transport.netty.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.quoin.kv.netty.json.JsonRefusal;
import dev.quoin.kv.netty.text.Dialect;
import dev.quoin.kv.netty.text.Step;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One connection that speaks JSON lines. A request ends with its line, or with the connection's
 * input. What is not JSON ends the connection, as nobody knows what else was meant.
 */
final class JsonDialect implements Dialect {
  private final JsonRequests requests;
  private final int longestLineBytes;

  /** How many bytes were looked at in vain for the end of the line. */
  private int searched;

  JsonDialect(JsonRequests requests, int longestLineBytes) {
    this.requests = requests;
    this.longestLineBytes = longestLineBytes;
  }

  @Override
  public @Nullable Step next(ByteBuf in, boolean ended) {
    while (in.isReadable()) {
      int start = in.readerIndex();
      int newline = in.indexOf(start + searched, in.writerIndex(), (byte) '\n');
      int length = newline < 0 ? in.readableBytes() : newline - start;
      if (length > longestLineBytes) {
        return farewell("too long a line (expected: at most " + longestLineBytes + " bytes)");
      }
      if (newline < 0 && !ended) {
        searched = length;
        return null;
      }
      searched = 0;
      byte[] line = new byte[length];
      in.readBytes(line);
      if (newline >= 0) {
        in.skipBytes(1);
      }
      if (!isBlank(line)) {
        return step(line);
      }
    }
    return null;
  }

  private Step step(byte[] line) {
    // The parser takes longer forms of a character for the character: two requests, one key.
    if (!ByteBufUtil.isText(Unpooled.wrappedBuffer(line), StandardCharsets.UTF_8)) {
      return farewell("not JSON: bytes that are no UTF-8 (expected: {\"base64\":\"…\"} for them)");
    }
    try {
      return requests.read(line);
    } catch (JsonRefusal e) {
      return (Step.Reply) out -> JsonReplies.error(out, String.valueOf(e.getMessage()));
    } catch (JsonProcessingException e) {
      return farewell("not JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      return farewell("not JSON: " + e.getMessage());
    }
  }

  private static Step farewell(String message) {
    return (Step.Farewell) out -> JsonReplies.error(out, message);
  }

  private static boolean isBlank(byte[] line) {
    for (byte b : line) {
      if (b != ' ' && b != '\t' && b != '\r') {
        return false;
      }
    }
    return true;
  }
}
