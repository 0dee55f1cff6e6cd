package dev.quoin.kv.transport.netty.json;

import dev.quoin.kv.listener.json.InvalidRequestException;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.listener.text.Dialect;
import dev.quoin.kv.listener.text.Step;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * The parser of one JSON-lines connection. A request ends at a newline or at the end of input.
 * Invalid JSON closes the connection, because the rest of the input cannot be trusted.
 */
final class JsonDialect implements Dialect {
  private final JsonRequests requests;
  private final int maxLineBytes;

  /** The number of bytes already searched for a newline. */
  private int searched;

  JsonDialect(JsonRequests requests, int maxLineBytes) {
    this.requests = requests;
    this.maxLineBytes = maxLineBytes;
  }

  @Override
  public @Nullable Step next(ByteBuf in, boolean ended) {
    while (in.isReadable()) {
      int start = in.readerIndex();
      int newline = in.indexOf(start + searched, in.writerIndex(), (byte) '\n');
      int length = newline < 0 ? in.readableBytes() : newline - start;
      if (length > maxLineBytes) {
        return finalReply("the request line exceeds the limit of " + maxLineBytes + " bytes");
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
    if (!JsonText.isUtf8(line)) {
      return finalReply(
          "invalid JSON: the line is not valid UTF-8; send binary data as {\"base64\":\"…\"}");
    }
    try {
      return requests.read(line);
    } catch (InvalidRequestException e) {
      return (Step.Reply) out -> JsonReplies.error(out, String.valueOf(e.getMessage()));
    } catch (JacksonException e) {
      return finalReply("invalid JSON: " + e.getOriginalMessage());
    }
  }

  private static Step finalReply(String message) {
    return (Step.FinalReply) out -> JsonReplies.error(out, message);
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
