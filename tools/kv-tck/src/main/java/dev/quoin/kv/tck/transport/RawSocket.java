package dev.quoin.kv.tck.transport;

import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A plain socket that sends arbitrary bytes instead of a Quoin protocol. */
final class RawSocket implements AutoCloseable {
  private final Socket socket;

  RawSocket(Endpoint to, Duration timeout) throws IOException {
    socket = new Socket(to.host(), to.port());
    socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Sends bytes. Returns false if the other side has closed the connection. */
  boolean send(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
      socket.getOutputStream().flush();
      return true;
    } catch (IOException hungUp) {
      return false;
    }
  }

  /** Shuts down the output. The other side can still respond. */
  void halfClose() throws IOException {
    socket.shutdownOutput();
  }

  /** Discards all input, and returns whether the other side closed before the read timeout. */
  boolean isClosedByPeer() {
    try {
      InputStream in = socket.getInputStream();
      byte[] buffer = new byte[4096];
      while (in.read(buffer) >= 0) {
        Thread.onSpinWait();
      }
      return true;
    } catch (java.net.SocketTimeoutException stillThere) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /** A server that sends fixed bytes on every connection, whatever it receives, and closes it. */
  static final class Server implements AutoCloseable {
    private final ServerSocket socket;

    Server(byte[] bytes) throws IOException {
      socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      Thread thread = new Thread(() -> serve(bytes), "tck-stranger");
      thread.setDaemon(true);
      thread.start();
    }

    private void serve(byte[] bytes) {
      while (!socket.isClosed()) {
        try (Socket taken = socket.accept()) {
          taken.setSoTimeout(200);
          taken.getOutputStream().write(bytes);
          taken.getOutputStream().flush();
          taken.shutdownOutput();
          drain(taken.getInputStream());
        } catch (IOException hungUp) {
          Thread.onSpinWait();
        }
      }
    }

    /** Discards the input, because closing with unread data would reset the connection. */
    private static void drain(InputStream in) throws IOException {
      byte[] buffer = new byte[4096];
      while (in.read(buffer) >= 0) {
        Thread.onSpinWait();
      }
    }

    Endpoint endpoint() {
      return new Endpoint(socket.getInetAddress().getHostAddress(), socket.getLocalPort());
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
