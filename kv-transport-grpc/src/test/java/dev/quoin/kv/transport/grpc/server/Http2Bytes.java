package dev.quoin.kv.transport.grpc.server;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Builds the raw HTTP/2 bytes of a gRPC client, valid or not. */
final class Http2Bytes {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int WINDOW_UPDATE = 8;
  static final int END_STREAM = 1;
  static final int END_HEADERS = 4;

  private static final int INITIAL_WINDOW_SIZE = 4;
  private static final byte[] PREFACE = ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /** Returns a whole connection with one call. */
  static byte[] call(String path, byte[] message) {
    return new Http2Bytes().begin().call(1, path, message).toByteArray();
  }

  /** Returns the start of a call that declares a message length but sends no message. */
  static byte[] callOfLength(String path, int length) {
    return new Http2Bytes()
        .begin()
        .frame(HEADERS, END_HEADERS, 1, headers(path))
        .frame(DATA, 0, 1, message(new byte[0], length))
        .toByteArray();
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  Http2Bytes begin() {
    bytes.writeBytes(PREFACE);
    return frame(SETTINGS, 0, 0, new byte[0]);
  }

  /** Writes the preface with this flow control window for the connection and for each stream. */
  Http2Bytes begin(int window) {
    bytes.writeBytes(PREFACE);
    Http2Bytes setting = new Http2Bytes();
    setting.number(INITIAL_WINDOW_SIZE, 2).number(window, 4);
    frame(SETTINGS, 0, 0, setting.toByteArray());
    return frame(WINDOW_UPDATE, 0, 0, new Http2Bytes().number(window - 65_535, 4).toByteArray());
  }

  Http2Bytes call(int stream, String path, byte[] message) {
    return frame(HEADERS, END_HEADERS, stream, headers(path))
        .frame(DATA, END_STREAM, stream, message(message, message.length));
  }

  Http2Bytes frame(int type, int flags, int stream, byte[] payload) {
    number(payload.length, 3).number(type, 1).number(flags, 1).number(stream, 4);
    bytes.writeBytes(payload);
    return this;
  }

  Http2Bytes number(long value, int length) {
    for (int shift = 8 * (length - 1); shift >= 0; shift -= 8) {
      bytes.write((int) (value >>> shift));
    }
    return this;
  }

  Http2Bytes raw(byte[] some) {
    bytes.writeBytes(some);
    return this;
  }

  byte[] toByteArray() {
    return bytes.toByteArray();
  }

  /** Returns a gRPC length-prefixed message, whose declared length may be wrong. */
  static byte[] message(byte[] message, int declaredLength) {
    return new Http2Bytes().number(0, 1).number(declaredLength, 4).raw(message).toByteArray();
  }

  static byte[] headers(String path) {
    return headers(
        ":method", "POST",
        ":scheme", "http",
        ":path", path,
        ":authority", "localhost",
        "content-type", "application/grpc",
        "te", "trailers");
  }

  /** Returns each header as a literal without indexing, which needs no table. */
  static byte[] headers(String... namesAndValues) {
    Http2Bytes all = new Http2Bytes();
    for (int i = 0; i < namesAndValues.length; i++) {
      if (i % 2 == 0) {
        all.number(0, 1);
      }
      byte[] part = ascii(namesAndValues[i]);
      all.number(part.length, 1).raw(part);
    }
    return all.toByteArray();
  }
}
