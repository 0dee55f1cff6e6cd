package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.transport.Endpoint;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A thread-safe TCP proxy that can fragment, delay, stall or cut the connections to a node. */
public final class Proxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;

  private final Endpoint node;
  private final ServerSocket socket;
  private final Function<byte[], Way> ways;
  private final Set<Way> used = ConcurrentHashMap.newKeySet();
  private final List<Socket> callers = new CopyOnWriteArrayList<>();
  private final List<Socket> nodes = new CopyOnWriteArrayList<>();

  /** The fault controls for both directions of a connection. Connections may share them. */
  public record Way(Lane towardsNode, Lane towardsCaller) {
    /** Creates two lanes without faults. */
    public Way() {
      this(new Lane(), new Lane());
    }
  }

  /**
   * Starts a proxy on a loopback port that applies {@code way} to all connections.
   *
   * @throws IOException if no port can be bound
   */
  public Proxy(Endpoint node, Way way) throws IOException {
    this(node, hello -> way);
  }

  /**
   * Starts a proxy on a loopback port.
   *
   * @param ways selects the fault controls of a connection by the client's first bytes
   * @throws IOException if no port can be bound
   */
  public Proxy(Endpoint node, Function<byte[], Way> ways) throws IOException {
    this.node = node;
    this.ways = ways;
    this.socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    start(this::accept);
  }

  /** The fault controls for one direction of any number of connections. Thread-safe. */
  public static final class Lane {
    private int chunkBytes = BUFFER_BYTES;
    private long leftBytes = Long.MAX_VALUE;
    private long delayMillis;
    private boolean held;

    /** Creates a lane that forwards all data immediately. */
    public Lane() {}

    /** Forwards data in chunks of at most this size. */
    public synchronized void slice(int bytes) {
      chunkBytes = bytes;
    }

    /** Stops reading and forwarding until {@link #resume} is called. */
    public synchronized void hold() {
      held = true;
    }

    /** Resumes forwarding after {@link #hold}. */
    public synchronized void resume() {
      held = false;
      notifyAll();
    }

    /** Cuts all connections of the proxy after this lane has forwarded this many more bytes. */
    public synchronized void cutAfter(long bytes) {
      leftBytes = bytes;
    }

    /** Delays each chunk by this many milliseconds. The delays of consecutive chunks add up. */
    public synchronized void delay(long millis) {
      delayMillis = millis;
    }

    private synchronized void awaitResumed() throws InterruptedException {
      while (held) {
        wait();
      }
    }

    private void applyDelay() throws InterruptedException {
      long millis;
      synchronized (this) {
        millis = delayMillis;
      }
      TimeUnit.MILLISECONDS.sleep(millis);
      awaitResumed();
    }

    private synchronized int next() {
      return (int) Math.min(chunkBytes, leftBytes);
    }

    private synchronized void forwarded(int bytes) {
      leftBytes -= leftBytes == Long.MAX_VALUE ? 0 : bytes;
    }
  }

  /** Returns the endpoint that clients connect to. */
  public Endpoint endpoint() {
    return new Endpoint(socket.getInetAddress().getHostAddress(), socket.getLocalPort());
  }

  /** Resets all current connections on both sides. */
  public void cut() throws IOException {
    for (List<Socket> side : List.of(callers, nodes)) {
      for (Socket each : side) {
        reset(each);
      }
      side.clear();
    }
  }

  /** Shuts down the output towards the node on all connections, so the node reads end of stream. */
  public void halfClose() throws IOException {
    for (Socket each : nodes) {
      each.shutdownOutput();
    }
  }

  private void accept() throws IOException {
    while (true) {
      Socket caller = socket.accept();
      start(() -> connect(caller));
    }
  }

  private void connect(Socket caller) throws IOException, InterruptedException {
    callers.add(caller);
    Socket there;
    try {
      there = new Socket(node.host(), node.port());
    } catch (IOException e) {
      reset(caller);
      throw e;
    }
    nodes.add(there);
    for (Socket each : List.of(caller, there)) {
      each.setTcpNoDelay(true);
    }
    BufferedInputStream in = new BufferedInputStream(caller.getInputStream(), BUFFER_BYTES);
    in.mark(BUFFER_BYTES);
    byte[] hello = new byte[BUFFER_BYTES];
    int length = in.read(hello);
    in.reset();
    Way way = ways.apply(Arrays.copyOf(hello, Math.max(0, length)));
    used.add(way);
    start(() -> forward(there.getInputStream(), caller, way.towardsCaller()));
    forward(in, there, way.towardsNode());
  }

  /** Forwards data until end of stream. If either side fails, resets the destination. */
  private void forward(InputStream in, Socket to, Lane lane)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      OutputStream out = to.getOutputStream();
      while (true) {
        lane.awaitResumed();
        int maxBytes = lane.next();
        if (maxBytes == 0) {
          cut();
          return;
        }
        int count = in.read(buffer, 0, maxBytes);
        if (count < 0) {
          to.shutdownOutput();
          return;
        }
        lane.applyDelay();
        out.write(buffer, 0, count);
        lane.forwarded(count);
      }
    } catch (IOException e) {
      reset(to);
      throw e;
    }
  }

  /** Synchronized, because a forwarding thread resets a socket as soon as its other side is cut. */
  private static synchronized void reset(Socket socket) throws IOException {
    if (!socket.isClosed()) {
      socket.setSoLinger(true, 0);
      socket.close();
    }
  }

  /** The body of a proxy thread. */
  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private static void start(Work work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (IOException closed) {
                // Either side closed the connection, which ends this thread.
              }
            },
            "tck-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    socket.close();
    cut();
    for (Way way : used) {
      way.towardsNode().resume();
      way.towardsCaller().resume();
    }
  }
}
