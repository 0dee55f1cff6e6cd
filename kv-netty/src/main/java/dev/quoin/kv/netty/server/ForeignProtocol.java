package dev.quoin.kv.netty.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Somebody who speaks what this port does not: who it is, and an answer that he can show. */
enum ForeignProtocol {
  /** Begins with a TLS handshake record. */
  TLS {
    @Override
    Match recognise(ByteBuf first) {
      return startsWith(first, new byte[] {0x16, 0x03});
    }

    @Override
    void write(ByteBuf out, String why) {
      // An alert record: fatal, handshake failure. It has no room for words.
      out.writeBytes(new byte[] {0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 0x28});
    }
  },

  /** Begins with the preface of HTTP/2, as gRPC does. */
  HTTP_2 {
    @Override
    Match recognise(ByteBuf first) {
      return startsWith(first, ascii("PRI * HTTP/2.0"));
    }

    @Override
    void write(ByteBuf out, String why) {
      byte[] words = why.getBytes(StandardCharsets.UTF_8);
      // Empty SETTINGS, then GOAWAY of stream 0 with HTTP_1_1_REQUIRED and the words.
      out.writeBytes(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
      out.writeMedium(8 + words.length).writeByte(7).writeByte(0).writeInt(0);
      out.writeInt(0).writeInt(0xD).writeBytes(words);
    }
  },

  /** Begins with a request line of HTTP. */
  HTTP {
    @Override
    Match recognise(ByteBuf first) {
      Match found = Match.NO;
      for (String verb : VERBS) {
        Match match = startsWith(first, ascii(verb + " /"));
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

  /** Begins with nothing that is known. */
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

  private static final List<String> VERBS =
      List.of("GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS", "PATCH", "TRACE", "CONNECT");

  private static final int LONGEST_LINE = 512;

  /** Returns whether a connection that begins with these bytes, at least one, is his. */
  abstract Match recognise(ByteBuf first);

  /** Writes what he is told. */
  abstract void write(ByteBuf out, String why);

  /** Returns what he is told, so that he can show it. */
  ByteBuf answer(ByteBufAllocator allocator, String why) {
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
    int length = Math.min(LONGEST_LINE, first.readableBytes());
    String line = first.toString(first.readerIndex(), length, StandardCharsets.US_ASCII);
    int end = line.indexOf('\n');
    if (end < 0) {
      return length < LONGEST_LINE ? Match.MORE : Match.NO;
    }
    return line.lastIndexOf(" HTTP/1.", end) >= 0 ? Match.YES : Match.NO;
  }
}
