package dev.quoin.kv.bench.transports;

import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** An externally managed Redis server. Its CPU time is read with {@code INFO}. */
record RedisServer(Endpoint endpoint) implements RunningServer {
  private static final int TIMEOUT_MILLIS = 5_000;

  @Override
  public Endpoint endpoint(String listener) {
    return endpoint;
  }

  @Override
  public long cpuNanos() throws IOException {
    String info = info("cpu");
    return (long) ((metric(info, "used_cpu_sys:") + metric(info, "used_cpu_user:")) * 1e9);
  }

  /** Returns the server's version and endpoint. */
  String describe() throws IOException {
    return "redis " + line(info("server"), "redis_version:") + " at " + endpoint;
  }

  private static double metric(String info, String name) throws IOException {
    return Double.parseDouble(line(info, name));
  }

  private static String line(String info, String name) throws IOException {
    return info.lines()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(name.length()).strip())
        .findFirst()
        .orElseThrow(() -> new IOException("the INFO reply has no field " + name));
  }

  private String info(String section) throws IOException {
    try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(RespFormat.ascii("INFO " + section + "\r\n"));
      InputStream in = socket.getInputStream();
      String head = head(in);
      if (!head.startsWith("$")) {
        throw new IOException("unexpected reply to INFO from " + endpoint + ": " + head);
      }
      byte[] body = in.readNBytes(Integer.parseInt(head.substring(1)));
      return new String(body, StandardCharsets.UTF_8);
    }
  }

  private static String head(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      line.append((char) next);
    }
    return line.toString().strip();
  }

  /** Does nothing, because the benchmark did not start the server. */
  @Override
  public void close() {}
}
