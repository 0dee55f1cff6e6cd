package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A child process that runs {@link ServerMain}. */
final class ServerProcess implements RunningServer {

  private final ChildProcess child;
  private final Map<String, Endpoint> endpoints = new HashMap<>();

  private ServerProcess(ChildProcess child) {
    this.child = child;
  }

  /** Starts a server, with its standard error in {@code log}, and waits until it listens. */
  static ServerProcess start(String heap, Path log, String... arguments) throws IOException {
    List<String> command = ChildProcess.java(heap);
    command.add(ServerMain.class.getName());
    command.addAll(List.of(arguments));
    ServerProcess server = new ServerProcess(ChildProcess.start(command, Map.of(), log));
    String line = server.child.readLine();
    while (line != null && !line.equals(ServerMain.READY)) {
      if (line.startsWith(ServerMain.LISTENS)) {
        String[] words = line.split(" ", 3);
        server.endpoints.put(words[1], Endpoint.parse(words[2]));
      }
      line = server.child.readLine();
    }
    if (line == null) {
      server.close();
      throw new IOException(
          "the server %s did not start: %s"
              .formatted(String.join(" ", arguments), Files.readString(log).strip()));
    }
    return server;
  }

  @Override
  public Endpoint endpoint(String listener) {
    Endpoint endpoint = endpoints.get(listener);
    if (endpoint == null) {
      throw new IllegalArgumentException(
          "listener: " + listener + " (expected: one of " + endpoints.keySet() + ")");
    }
    return endpoint;
  }

  @Override
  public long cpuNanos() {
    return child.process().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  @Override
  public void close() {
    // SIGTERM lets the JVM delete the native libraries that it has unpacked.
    child.process().destroy();
    child.process().onExit().completeOnTimeout(child.process(), 10, TimeUnit.SECONDS).join();
    child.close();
  }
}
