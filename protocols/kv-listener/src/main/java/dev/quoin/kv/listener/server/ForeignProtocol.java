package dev.quoin.kv.listener.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Protocols that clients may send to the wrong port, each with a way to detect it and an error that
 * such a client can display.
 */
enum ForeignProtocol {
  /** A connection that starts with a TLS handshake record. */
  TLS {
    @Override
    Match recognise(ByteBuf first) {
      return startsWith(first, new byte[] {0x16, 0x03});
    }

    @Override
    void write(ByteBuf out, String why) {
      // A fatal handshake_failure alert. TLS alerts cannot carry a message.
      out.writeBytes(new byte[] {0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 0x28});
    }
  },

  /** A connection that starts with the HTTP/2 preface, such as one from a gRPC client. */
  HTTP_2 {
    @Override
    Match recognise(ByteBuf first) {
      return startsWith(first, ascii("PRI * HTTP/2.0"));
    }

    @Override
    void write(ByteBuf out, String why) {
      byte[] words = why.getBytes(StandardCharsets.UTF_8);
      // An empty SETTINGS frame, then GOAWAY with HTTP_1_1_REQUIRED and the message as debug data.
      out.writeBytes(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
      out.writeMedium(8 + words.length).writeByte(7).writeByte(0).writeInt(0);
      out.writeInt(0).writeInt(0xD).writeBytes(words);
    }
  },

  /** A connection that starts with an HTTP/1 request line. */
  HTTP {
    @Override
    Match recognise(ByteBuf first) {
      Match found = Match.NO;
      for (String method : METHODS) {
        Match match = startsWith(first, ascii(method + " /"));
        if (match == Match.YES) {
          return versionInLine(first);
        }
        found = match == Match.MORE ? match : found;
      }
      return found;
    }

    @Override
    void write(ByteBuf out, String why) {
      String body = why + "\n";
      out.writeCharSequence(
          "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n"
              + "Content-Length: "
              + body.length()
              + "\r\n\r\n"
              + body,
          StandardCharsets.US_ASCII);
    }
  },

  /** Any other connection. */
  UNKNOWN {
    @Override
    Match recognise(ByteBuf first) {
      return Match.YES;
    }

    @Override
    void write(ByteBuf out, String why) {
      out.writeCharSequence("ERR " + why + "\r\n", StandardCharsets.US_ASCII);
    }
  };

  private static final List<String> METHODS =
      List.of("GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS", "PATCH", "TRACE", "CONNECT");

  private static final int MAX_LINE_BYTES = 512;

  /** Returns whether a connection's first bytes, at least one, belong to this protocol. */
  abstract Match recognise(ByteBuf first);

  /** Writes an error in this protocol's format. */
  abstract void write(ByteBuf out, String why);

  /** Returns a new buffer with an error in this protocol's format. */
  ByteBuf error(ByteBufAllocator allocator, String why) {
    ByteBuf out = allocator.buffer(256);
    write(out, why);
    return out;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static Match startsWith(ByteBuf first, byte[] prefix) {
    int length = Math.min(prefix.length, first.readableBytes());
    for (int i = 0; i < length; i++) {
      if (first.getByte(first.readerIndex() + i) != prefix[i]) {
        return Match.NO;
      }
    }
    return length == prefix.length ? Match.YES : Match.MORE;
  }

  private static Match versionInLine(ByteBuf first) {
    int length = Math.min(MAX_LINE_BYTES, first.readableBytes());
    String line = first.toString(first.readerIndex(), length, StandardCharsets.US_ASCII);
    int end = line.indexOf('\n');
    if (end < 0) {
      return length < MAX_LINE_BYTES ? Match.MORE : Match.NO;
    }
    return line.lastIndexOf(" HTTP/1.", end) >= 0 ? Match.YES : Match.NO;
  }
}
