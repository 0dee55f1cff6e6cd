package dev.quoin.kv.bench.load;

import dev.quoin.kv.bench.run.CpuTime;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Runs closed-loop loads, opening and closing the connections for each run. */
public final class Runner {
  private static final long TIMEOUT_SECONDS = 60;
  private static final int MAX_CONCURRENT_CONNECTS = 128;
  private static final int FILLING_CONNECTIONS = 2;
  private static final int FILLING_PIPELINE = 32;

  private final Payload payload;

  public Runner(Payload payload) {
    this.payload = payload;
  }

  public Payload payload() {
    return payload;
  }

  /** Opens {@code count} connections. If one fails, closes those already open and throws. */
  public static List<LoadConnection> open(LoadTarget target, int count)
      throws IOException, InterruptedException {
    List<LoadConnection> connections = new ArrayList<>();
    try {
      while (connections.size() < count) {
        List<CompletableFuture<? extends LoadConnection>> pending = new ArrayList<>();
        while (pending.size() < MAX_CONCURRENT_CONNECTS
            && connections.size() + pending.size() < count) {
          pending.add(target.connect());
        }
        for (CompletableFuture<? extends LoadConnection> each : pending) {
          connections.add(await(each, "connecting to " + target));
        }
      }
      return connections;
    } catch (IOException | InterruptedException | RuntimeException e) {
      connections.forEach(LoadConnection::close);
      throw e;
    }
  }

  /** Waits up to a minute for a future. {@code what} names the activity in error messages. */
  public static <T> T await(CompletableFuture<T> future, String what)
      throws IOException, InterruptedException {
    try {
      return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(what + ": " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new IOException(what + ": timed out after " + TIMEOUT_SECONDS + " s", e);
    }
  }

  private static CompletableFuture<Void> begin(List<LoadConnection> connections, Load load) {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    connections.forEach(connection -> ends.add(connection.run(load)));
    return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
  }

  /** Writes every key once. */
  public void fill(LoadTarget target) throws IOException, InterruptedException {
    Load load = Load.filling(payload, FILLING_PIPELINE);
    List<LoadConnection> connections = open(target, FILLING_CONNECTIONS);
    try {
      CompletableFuture<Void> filled = begin(connections, load);
      // Many keys take long, so the timeout begins only when the writes stop succeeding.
      do {
        filled
            .copy()
            .exceptionally(failure -> null)
            .completeOnTimeout(null, 10, TimeUnit.SECONDS)
            .join();
      } while (!filled.isDone() && load.drainLatencies().getTotalCount() > 0);
      await(filled, "writing the keys to " + target);
    } finally {
      connections.forEach(LoadConnection::close);
    }
    if (load.errors() > 0) {
      throw new IOException("cannot write the keys to " + target + ": " + load.firstProblem());
    }
  }

  /** Sends one request on each connection and waits for the responses. */
  public void once(List<LoadConnection> connections, Operation operation)
      throws IOException, InterruptedException {
    Load load = Load.single(payload, operation);
    await(begin(connections, load), "sending the first request on each connection");
    if (load.errors() > 0) {
      throw new IOException("the first request on a connection failed: " + load.firstProblem());
    }
  }

  /**
   * Warms up, measures and stops one closed-loop load.
   *
   * @param pipeline the number of requests that each connection sends before it waits for responses
   */
  public Result run(
      LoadTarget target,
      Operation operation,
      int connections,
      int pipeline,
      double warmupSeconds,
      double seconds)
      throws InterruptedException {
    try (Running running = start(target, operation, connections, pipeline)) {
      running.runFor(warmupSeconds);
      double serverCpu = target.cpuNanos();
      double clientCpu = CpuTime.processNanos();
      var _ = running.drainLatencies();
      long start = System.nanoTime();
      running.runFor(seconds);
      Histogram latencies = running.drainLatencies();
      double took = (System.nanoTime() - start) / 1e9;
      clientCpu = CpuTime.processNanos() - clientCpu;
      serverCpu = target.cpuNanos() - serverCpu;
      running.stop();
      return Result.of(latencies, took, running.errors(), running.firstProblem())
          .withCpu(serverCpu, clientCpu, latencies.getTotalCount());
    } catch (IOException e) {
      return Result.failed(String.valueOf(e.getMessage()));
    }
  }

  /** Starts a closed-loop load that runs until it is stopped. */
  public Running start(LoadTarget target, Operation operation, int count, int pipeline)
      throws IOException, InterruptedException {
    Load load = Load.endless(payload, operation, pipeline);
    List<LoadConnection> connections = open(target, count);
    return new Running(load, connections, begin(connections, load));
  }

  /** A handle to a running closed-loop load. */
  public static final class Running implements AutoCloseable {
    private final Load load;
    private final List<LoadConnection> connections;
    private final CompletableFuture<Void> end;

    private Running(Load load, List<LoadConnection> connections, CompletableFuture<Void> end) {
      this.load = load;
      this.connections = connections;
      this.end = end;
    }

    /** Returns the latencies recorded since the previous call. */
    public Histogram drainLatencies() {
      return load.drainLatencies();
    }

    public long errors() {
      return load.errors();
    }

    /** Returns the first error, or null. */
    public @Nullable String firstProblem() {
      return load.firstProblem();
    }

    /**
     * Sleeps for the given time, then waits up to a minute more until at least one request has
     * completed since the last call to {@link #drainLatencies}.
     */
    public void runFor(double seconds) throws InterruptedException {
      sleep(seconds);
      long start = System.nanoTime();
      while (!load.hasCompletions()
          && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
        sleep(0.005);
      }
    }

    /** Stops sending and waits for the in-flight requests. */
    public void stop() throws IOException, InterruptedException {
      load.stop();
      await(end, "waiting for in-flight requests");
    }

    @Override
    public void close() {
      load.stop();
      connections.forEach(LoadConnection::close);
    }
  }

  private static void sleep(double seconds) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep((long) (seconds * 1e9));
  }
}
