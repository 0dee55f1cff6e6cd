package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;

/** Somebody at the other end of a socket who sends what he likes. */
final class RawPeer implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 20_000;

  private final Socket socket;

  RawPeer(Endpoint endpoint) throws IOException {
    socket = new Socket(endpoint.host(), endpoint.port());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
  }

  /** Returns one who has shaken hands as a client. */
  static RawPeer welcomed(Endpoint endpoint) throws IOException {
    RawPeer peer = new RawPeer(endpoint);
    peer.hello(Hello.of(20 << 20, Hello.CLIENT, "", ""));
    peer.welcome();
    return peer;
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

  /** Sends; what cannot be sent because the other side hung up is dropped. */
  void send(byte[] bytes) throws IOException {
    try {
      socket.getOutputStream().write(bytes);
      socket.getOutputStream().flush();
    } catch (SocketException e) {
      // Hung up: what it said before is read by readAll.
      return;
    }
  }

  /** Says that nothing more will be sent. */
  void halfClose() throws IOException {
    try {
      socket.shutdownOutput();
    } catch (SocketException e) {
      return;
    }
  }

  /** Returns how many bytes have come and were not read. */
  int waiting() throws IOException {
    return socket.getInputStream().available();
  }

  /** Returns all that the other side says until it hangs up. */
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
      // A reset: what was unread there when it hung up.
      return all.toByteArray();
    }
    return all.toByteArray();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
