package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures how a misbehaving client affects a healthy one on a running node. Arguments: {@code
 * HOST:PORT SECONDS [KIND…]}. Prints the healthy client's latency alone, during each kind of
 * misbehavior, and afterwards.
 */
final class CrowdMain {
  private static final int CONNECTIONS = 400;

  /** The pause between two actions. Without it, the result measures only CPU contention. */
  private static final long PAUSE_MILLIS = Long.getLong("pause", 10);

  private static final byte[] VALUE = "v".repeat(990_000).getBytes(StandardCharsets.US_ASCII);

  private final Endpoint node;

  /**
   * The misbehaving client's node. {@code -Dcrowd=HOST:PORT} selects another node on the same
   * machine, which isolates the effect of CPU contention.
   */
  private final Endpoint target;

  private final long phaseNanos;
  private final List<Socket> sockets = new ArrayList<>();
  private volatile boolean stopped;
  private int refusals;

  private CrowdMain(Endpoint node, int seconds) {
    this.node = node;
    this.target = Endpoint.parse(System.getProperty("crowd", node.toString()));
    this.phaseNanos = seconds * 1_000_000_000L;
  }

  private interface Misbehavior {
    void once(CrowdMain crowd, int number) throws Exception;
  }

  private static final Map<String, Misbehavior> KINDS =
      new TreeMap<>(
          Map.of(
              "names", CrowdMain::name,
              "unfinished", CrowdMain::unfinished,
              "silent", (crowd, number) -> crowd.connect(),
              "unread", CrowdMain::unread,
              "keyspaces", CrowdMain::keyspace,
              "sessions", CrowdMain::session));

  public static void main(String[] arguments) throws Exception {
    CrowdMain crowd = new CrowdMain(Endpoint.parse(arguments[0]), Integer.parseInt(arguments[1]));
    List<String> kinds =
        arguments.length > 2
            ? List.of(arguments).subList(2, arguments.length)
            : List.copyOf(KINDS.keySet());
    try (Socket healthy = socket(crowd.node)) {
      crowd.measure(healthy, "warming up");
      for (String kind : kinds) {
        double alone = crowd.measure(healthy, "alone");
        Thread misbehaving = new Thread(() -> crowd.repeat(KINDS.get(kind)));
        misbehaving.start();
        double beside = crowd.measure(healthy, "beside " + kind);
        crowd.stopped = true;
        misbehaving.join();
        crowd.stopped = false;
        crowd.closeSockets();
        System.out.printf(
            Locale.ROOT,
            "  %.1f times as long; %d times refused%n",
            beside / alone,
            crowd.refusals);
      }
      crowd.measure(healthy, "afterwards");
    }
  }

  private static Socket socket(Endpoint node) throws IOException {
    Socket socket = new Socket();
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(node.host(), node.port()), 5_000);
    socket.setSoTimeout(20_000);
    return socket;
  }

  /** Returns the p99 latency in milliseconds of alternating writes and reads. */
  private double measure(Socket healthy, String what) throws IOException {
    long[] nanos = new long[1 << 20];
    int count = 0;
    int errors = 0;
    long end = System.nanoTime() + phaseNanos;
    for (long now = System.nanoTime(); now < end && count < nanos.length; count++) {
      String answer =
          ask(healthy, count % 2 == 0 ? "SET healthy 12345678\r\n" : "STRLEN healthy\r\n");
      errors += answer.startsWith("-") ? 1 : 0;
      long then = System.nanoTime();
      nanos[count] = then - now;
      now = then;
    }
    Arrays.sort(nanos, 0, count);
    double p99 = nanos[count * 99 / 100] / 1e6;
    System.out.printf(
        Locale.ROOT,
        "%-18s %7d commands, %d errors, p50 %.3f ms, p99 %.3f ms, most %.1f ms%n",
        what,
        count,
        errors,
        nanos[count / 2] / 1e6,
        p99,
        nanos[count - 1] / 1e6);
    return p99;
  }

  private static String ask(Socket socket, String command) throws IOException {
    socket.getOutputStream().write(command.getBytes(StandardCharsets.US_ASCII));
    InputStream in = socket.getInputStream();
    byte[] answer = new byte[1 << 10];
    int length = 0;
    while (length == 0 || answer[length - 1] != '\n') {
      int more = in.read(answer, length, answer.length - length);
      if (more <= 0) {
        throw new IOException("connection closed");
      }
      length += more;
    }
    return new String(answer, 0, length, StandardCharsets.US_ASCII);
  }

  /** Repeats the action until stopped, with at most {@link #CONNECTIONS} connections open. */
  private void repeat(Misbehavior misbehavior) {
    for (int i = 0; !stopped; i++) {
      try {
        misbehavior.once(this, i);
        if (sockets.size() >= CONNECTIONS) {
          closeSockets();
        }
        Thread.sleep(PAUSE_MILLIS);
      } catch (Exception refused) {
        // The client ignores the error and continues.
        refusals++;
      }
    }
  }

  private void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  private Socket connect() throws IOException {
    Socket socket = socket(target);
    sockets.add(socket);
    return socket;
  }

  private void send(Socket socket, String begin, byte[] rest) throws IOException {
    socket.getOutputStream().write(begin.getBytes(StandardCharsets.US_ASCII));
    socket.getOutputStream().write(rest);
  }

  private void name(int number) throws IOException {
    String begin = "*3\r\n$6\r\nCLIENT\r\n$7\r\nSETNAME\r\n$" + VALUE.length + "\r\n";
    send(connect(), begin, VALUE);
  }

  private void unfinished(int number) throws IOException {
    send(connect(), "PING\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1000000\r\n", VALUE);
  }

  private void unread(int number) throws IOException {
    Socket socket = connect();
    send(socket, "*3\r\n$3\r\nSET\r\n$3\r\nbig\r\n$" + VALUE.length + "\r\n", VALUE);
    send(socket, "\r\n" + "GET big\r\n".repeat(100), new byte[0]);
  }

  private void keyspace(int number) throws IOException {
    Socket socket = sockets.isEmpty() ? connect() : sockets.get(0);
    ask(socket, "SELECT " + (number + 1) + "\r\n");
    ask(socket, "SET a 1\r\n");
  }

  private void session(int number) throws Exception {
    try (ClientTransport client = NettyTransport.client()) {
      Connection connection = client.connect(target, Duration.ofSeconds(5)).get();
      for (int i = 0; i < 1_000 && !stopped; i++) {
        CallResult.of(connection, new Request.OpenSession(number * 1_000L + i + 1)).answer();
      }
    }
  }
}
