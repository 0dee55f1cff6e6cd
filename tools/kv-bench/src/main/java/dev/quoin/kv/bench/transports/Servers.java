package dev.quoin.kv.bench.transports;

import static dev.quoin.kv.bench.transports.RespFormat.ascii;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The servers under test, with the keys written. Closing stops them and their clients. */
final class Servers implements AutoCloseable {
  private final TransportsCommand options;
  private final Path directory;
  private final Runner runner;
  private final Consumer<String> progress;
  private final Map<String, Connector> connectors = new TreeMap<>();
  private final List<RunningServer> running = new ArrayList<>();
  private final List<ProtocolTarget> targets = new ArrayList<>();

  private Servers(
      TransportsCommand options, Path directory, Runner runner, Consumer<String> progress) {
    this.options = options;
    this.directory = directory;
    this.runner = runner;
    this.progress = progress;
  }

  /** Starts all servers. If one fails to start, stops the others and throws. */
  static Servers start(
      TransportsCommand options, Path directory, Runner runner, Consumer<String> progress)
      throws IOException, InterruptedException {
    Servers servers = new Servers(options, directory, runner, progress);
    try {
      RedisServer redis =
          options.redisEndpoint == null ? null : new RedisServer(options.redisEndpoint);
      if (redis != null) {
        // Fail before starting any server if Redis is unreachable.
        progress.accept(redis.describe());
      }
      for (String engine : options.engines) {
        for (String model : options.models) {
          servers.node(engine, model);
        }
      }
      if (redis != null) {
        servers.redis(redis);
      }
      return servers;
    } catch (IOException | InterruptedException | RuntimeException e) {
      servers.close();
      throw e;
    }
  }

  /** Returns every combination of server and protocol, in the order in which they run. */
  List<ProtocolTarget> targets() {
    return targets;
  }

  private void node(String engine, String model) throws IOException, InterruptedException {
    progress.accept("starting a node with engine " + engine + " and model " + model);
    String name = engine + "-" + model;
    Path config = directory.resolve(name + ".conf");
    Files.writeString(config, config(engine, model, directory.resolve(name)));
    ServerProcess server =
        ServerProcess.start(
            options.process.heap(), directory.resolve(name + ".log"), "node", config.toString());
    running.add(server);
    runner.fill(target(TransportComparison.NATIVE, engine, model, server));
    for (String protocol : options.protocols) {
      targets.add(target(protocol, engine, model, server));
    }
  }

  private ProtocolTarget target(
      String protocol, String engine, String model, ServerProcess server) {
    String listener = protocol.equals(GrpcTransport.NAME) ? "grpc" : "main";
    return new ProtocolTarget(
        protocol, engine, model, connector(protocol), server, server.endpoint(listener));
  }

  private String config(String engine, String model, Path store) {
    return """
    quoin {
      store { engine = "%s", data = "%s"}
      listeners {
        main { transport = netty, endpoint = "127.0.0.1:0" }
        grpc { transport = grpc, endpoint = "127.0.0.1:0" }
      }
      dispatch { model = "%s" }
      %s
    }
    """
        .formatted(
            engine,
            store.toString().replace("\\", "\\\\").replace("\"", "\\\""),
            model,
            admitAllSettings());
  }

  /**
   * Returns settings that admit every request that the closed loops can have in flight, so that
   * admission control does not affect the results.
   */
  private String admitAllSettings() {
    int requests = Math.max(4096, 2 * options.maxInFlight());
    return """
    dispatch { queue = %s, queue-delay = 10 seconds, queue-interval = 10 seconds }
    limits { requests = %s, bytes = 256 MiB }
    """
        .formatted(requests, requests);
  }

  private void redis(RedisServer server) throws IOException, InterruptedException {
    running.add(server);
    ProtocolTarget target =
        new ProtocolTarget(
            TransportComparison.REDIS,
            ProtocolTarget.NONE,
            ProtocolTarget.NONE,
            connector(TransportComparison.RESP),
            server,
            server.endpoint());
    runner.fill(target);
    targets.add(target);
  }

  private Connector connector(String name) {
    return connectors.computeIfAbsent(name, this::newConnector);
  }

  private Connector newConnector(String name) {
    int threads = options.clientThreads;
    return switch (name) {
      case TransportComparison.NATIVE ->
          new TransportConnector(
              NettyTransport.client(NettyOptions.builder().threads(threads).build()),
              Platform.system().clock());
      case GrpcTransport.NAME ->
          new TransportConnector(
              GrpcTransport.client(GrpcOptions.defaults().threads(threads)),
              Platform.system().clock());
      case TransportComparison.RESP -> new TextConnector(new RespFormat(), threads);
      case TransportComparison.JSON -> new TextConnector(new JsonFormat(), threads);
      default -> throw new IllegalArgumentException("unknown protocol: " + name);
    };
  }

  @Override
  public void close() {
    connectors.values().forEach(Connector::close);
    running.forEach(RunningServer::close);
  }

  /** The JSON lines protocol, for keys and values that need no escaping. */
  private static final class JsonFormat implements Format {
    private static final byte[] GET = ascii("{\"Get\":{\"key\":\"");
    private static final byte[] SET = ascii("{\"Set\":{\"key\":\"");
    private static final byte[] VALUE = ascii("\",\"value\":\"");
    private static final byte[] END = ascii("\"}}\n");

    /** The length of {@code {"Ok":""}}, the envelope around a value. */
    private static final int ENVELOPE_BYTES = 9;

    @Override
    public void write(ByteBuf out, Operation operation, byte[] key, byte[] value) {
      out.writeBytes(operation == Operation.GET ? GET : SET);
      out.writeBytes(key);
      if (operation == Operation.SET) {
        out.writeBytes(VALUE);
        out.writeBytes(value);
      }
      out.writeBytes(END);
    }

    @Override
    public @Nullable Reply read(ByteBuf in, Operation operation, int valueLength) {
      int line = in.bytesBefore((byte) '\n');
      if (line < 0) {
        return null;
      }
      int start = in.readerIndex();
      in.skipBytes(line + 1);
      boolean done = line > 2 && in.getByte(start + 2) == 'O';
      if (done && (operation == Operation.SET || line == ENVELOPE_BYTES + valueLength)) {
        return Reply.OK;
      }
      return new Reply(in.toString(start, Math.min(line, 200), StandardCharsets.UTF_8));
    }
  }

  /** An externally managed Redis server. Its CPU time is read with {@code INFO}. */
  private record RedisServer(Endpoint endpoint) implements RunningServer {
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
}
