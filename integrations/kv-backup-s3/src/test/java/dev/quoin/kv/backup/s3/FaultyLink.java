package dev.quoin.kv.backup.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP relay that fails each connection after it has carried some bytes in one direction. */
final class FaultyLink implements AutoCloseable {
  enum Fault {
    CUT,
    STALL
  }

  private static final int GOOD_BYTES = 100_000;

  private final InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
  private final ServerSocket server = new ServerSocket(0, 8, loopback);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final Fault fault;
  private volatile boolean stalled;
  private volatile Runnable onStall = () -> {};

  FaultyLink(int port, Fault fault) throws IOException {
    this.fault = fault;
    threads.execute(() -> accept(port));
  }

  int port() {
    return server.getLocalPort();
  }

  void onStall(Runnable action) {
    onStall = action;
  }

  boolean isStalled() {
    return stalled;
  }

  private void accept(int port) {
    try {
      while (true) {
        Socket client = server.accept();
        Socket upstream = new Socket(loopback, port);
        sockets.addAll(List.of(client, upstream));
        threads.execute(() -> relay(client, upstream));
        threads.execute(() -> relay(upstream, client));
      }
    } catch (IOException expected) {
      // The link was closed.
    }
  }

  private void relay(Socket from, Socket to) {
    byte[] buffer = new byte[8192];
    try {
      for (int carried = 0; carried < GOOD_BYTES; ) {
        int count = from.getInputStream().read(buffer);
        if (count < 0) {
          return;
        }
        to.getOutputStream().write(buffer, 0, count);
        carried += count;
      }
      if (fault == Fault.STALL) {
        stalled = true;
        onStall.run();
      } else {
        from.close();
        to.close();
      }
    } catch (IOException expected) {
      // One side closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.shutdown();
  }
}
