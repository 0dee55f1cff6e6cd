package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameWriter;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.RequestCodec;
import dev.quoin.kv.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;

/** A client socket that sends arbitrary bytes. */
final class RawPeer implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 20_000;

  private final Socket socket;

  RawPeer(Endpoint endpoint) throws IOException {
    socket = new Socket(endpoint.host(), endpoint.port());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
  }

  /** Returns a peer that has completed the client handshake. */
  static RawPeer welcomed(Endpoint endpoint) throws IOException {
    RawPeer peer = new RawPeer(endpoint);
    peer.hello(Hello.of(20 << 20, Hello.CLIENT, "", ""));
    peer.welcome();
    return peer;
  }

  /** Returns {@code count} frames of one request, with the IDs 1 to {@code count}. */
  static byte[] requestFrames(int count, Request request) {
    ByteBuf out = Unpooled.buffer();
    FrameWriter writer = new FrameWriter();
    RequestContext context = RequestContext.until(TIMEOUT_MILLIS * 1_000_000L);
    for (int id = 1; id <= count; id++) {
      writer.begin(out, Integer.MAX_VALUE, Frame.REQUEST, 0, id);
      RequestCodec.write(writer, context, 0, 0, request);
      writer.end();
    }
    return ByteBufUtil.getBytes(out);
  }

  void hello(Hello hello) throws IOException {
    ByteBuf out = Unpooled.buffer();
    hello.write(out);
    send(ByteBufUtil.getBytes(out));
  }

  Welcome welcome() throws IOException {
    InputStream in = socket.getInputStream();
    byte[] head = in.readNBytes(8);
    int length = ((head[6] & 0xFF) << 8) | (head[7] & 0xFF);
    return Welcome.read(Unpooled.wrappedBuffer(head, in.readNBytes(length)));
  }

  /** Sends the bytes, or drops them if the server has closed the connection. */
  void send(byte[] bytes) throws IOException {
    try {
      socket.getOutputStream().write(bytes);
      socket.getOutputStream().flush();
    } catch (SocketException e) {
      // The server has closed the connection. readAll still returns its last output.
      return;
    }
  }

  void halfClose() throws IOException {
    try {
      socket.shutdownOutput();
    } catch (SocketException e) {
      return;
    }
  }

  /** Returns the number of bytes received but not read yet. */
  int available() throws IOException {
    return socket.getInputStream().available();
  }

  /** Reads until the server closes the connection. */
  byte[] readAll() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] part = new byte[8_192];
    try {
      for (int n = socket.getInputStream().read(part);
          n >= 0;
          n = socket.getInputStream().read(part)) {
        all.write(part, 0, n);
      }
    } catch (SocketException e) {
      // The server resets a connection that it closes with unread input.
      return all.toByteArray();
    }
    return all.toByteArray();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /** Reads one frame, and returns its kind. */
  int skipFrame() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return in.readNBytes(in.readInt())[0];
  }
}
