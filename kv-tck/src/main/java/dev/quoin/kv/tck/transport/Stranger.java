package dev.quoin.kv.tck.transport;

import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A socket whose owner speaks no protocol of ours. */
final class Stranger implements AutoCloseable {
  private final Socket socket;

  Stranger(Endpoint to, Duration timeout) throws IOException {
    socket = new Socket(to.host(), to.port());
    socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Sends bytes; returns false if nobody takes them any more. */
  boolean say(byte[] words) {
    try {
      socket.getOutputStream().write(words);
      socket.getOutputStream().flush();
      return true;
    } catch (IOException hungUp) {
      return false;
    }
  }

  /** Ends what is said; whoever is there may still answer. */
  void halfClose() throws IOException {
    socket.shutdownOutput();
  }

  /** Reads whatever comes; returns whether the other side hung up before patience ended. */
  boolean isHungUpOn() {
    try {
      InputStream in = socket.getInputStream();
      byte[] heard = new byte[4096];
      while (in.read(heard) >= 0) {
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

  /** Takes connections, says its words to each whatever it hears, and hangs up. */
  static final class Server implements AutoCloseable {
    private final ServerSocket socket;

    Server(byte[] words) throws IOException {
      socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      Thread thread = new Thread(() -> serve(words), "tck-stranger");
      thread.setDaemon(true);
      thread.start();
    }

    private void serve(byte[] words) {
      while (!socket.isClosed()) {
        try (Socket taken = socket.accept()) {
          taken.setSoTimeout(200);
          taken.getOutputStream().write(words);
          taken.getOutputStream().flush();
          taken.shutdownOutput();
          drain(taken.getInputStream());
        } catch (IOException hungUp) {
          Thread.onSpinWait();
        }
      }
    }

    /** Reads what there is, so that the words are not lost to a reset. */
    private static void drain(InputStream in) throws IOException {
      byte[] heard = new byte[4096];
      while (in.read(heard) >= 0) {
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
