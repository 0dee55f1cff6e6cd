package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.ChildProcess;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A child process that runs {@link ServerMain}. */
final class ServerProcess implements RunningServer {
  private static final long EXIT_TIMEOUT_SECONDS = 10;

  private final Process process;
  private final BufferedReader replies;
  private final BufferedWriter queries;
  private final Map<String, Endpoint> endpoints = new HashMap<>();
  private final Thread killer;

  private ServerProcess(Process process) {
    this.process = process;
    this.replies = process.inputReader(StandardCharsets.UTF_8);
    this.queries = process.outputWriter(StandardCharsets.UTF_8);
    this.killer = new Thread(process::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(killer);
  }

  /** Starts a server, with its standard error in {@code log}, and waits until it listens. */
  static ServerProcess start(String heap, Path log, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(ChildProcess.java()));
    command.addAll(ChildProcess.flags(heap));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(ServerMain.class.getName());
    command.addAll(List.of(arguments));
    ServerProcess server =
        new ServerProcess(new ProcessBuilder(command).redirectError(log.toFile()).start());
    String line = server.replies.readLine();
    while (line != null && !line.equals(ServerMain.READY)) {
      if (line.startsWith(ServerMain.LISTENS)) {
        String[] words = line.split(" ", 3);
        server.endpoints.put(words[1], Endpoint.parse(words[2]));
      }
      line = server.replies.readLine();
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
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  /**
   * Returns the heap usage after a garbage collection plus the resident anonymous memory, excluding
   * kernel buffers. Only the difference between two calls is meaningful: the whole heap is
   * pre-touched, so the second term changes only with off-heap memory.
   */
  long memoryBytes() throws IOException {
    return send(ServerMain.HEAP) + anonymousBytes();
  }

  /** Returns the peak heap usage after garbage collections since the previous call. */
  long heapPeakBytes() throws IOException {
    return send(ServerMain.PEAK);
  }

  private long send(String query) throws IOException {
    queries.write(query + "\n");
    queries.flush();
    String reply = replies.readLine();
    if (reply == null) {
      throw new IOException("the server process has exited");
    }
    return Long.parseLong(reply);
  }

  /** Returns the resident anonymous memory in bytes, including the whole heap. */
  long anonymousBytes() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
      if (line.startsWith("RssAnon:")) {
        return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
      }
    }
    throw new IOException("/proc/" + process.pid() + "/status has no RssAnon field");
  }

  @Override
  public void close() {
    try {
      queries.close();
      if (!process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      process.destroyForcibly();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    try {
      Runtime.getRuntime().removeShutdownHook(killer);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, so the hook is already running.
      process.destroyForcibly();
    }
  }
}
