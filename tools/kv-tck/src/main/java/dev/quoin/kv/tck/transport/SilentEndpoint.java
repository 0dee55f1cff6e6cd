package dev.quoin.kv.tck.transport;

import dev.quoin.kv.spi.transport.Endpoint;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * An endpoint that accepts connections but never responds.
 *
 * @param endpoint the address to connect to
 * @param resource the resource to close after the test
 */
public record SilentEndpoint(Endpoint endpoint, Closeable resource) implements Closeable {
  private static final int BACKLOG = 50;

  /** Returns a socket whose connections the OS completes but the application never accepts. */
  static SilentEndpoint ofSocket() {
    try {
      InetAddress here = InetAddress.getLoopbackAddress();
      ServerSocket socket = new ServerSocket(0, BACKLOG, here);
      return new SilentEndpoint(new Endpoint(here.getHostAddress(), socket.getLocalPort()), socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    resource.close();
  }
}
