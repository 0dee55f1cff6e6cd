package dev.quoin.kv.bench.load;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Runs closed loops on connections of their own, which it opens and closes. */
public final class Runner {
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final long TIMEOUT_SECONDS = 60;
  private static final int CONNECTS_AT_ONCE = 128;
  private static final int FILLING_CONNECTIONS = 2;
  private static final int FILLING_PIPELINE = 32;

  private final Payload payload;

  /** Makes one whose requests have keys and values of a payload. */
  public Runner(Payload payload) {
    this.payload = payload;
  }

  /** Returns the keys and values. */
  public Payload payload() {
    return payload;
  }

  /** Opens connections; closes those it has if one of them cannot be had. */
  public static List<Lane> open(Subject subject, int count)
      throws IOException, InterruptedException {
    List<Lane> lanes = new ArrayList<>();
    try {
      while (lanes.size() < count) {
        List<CompletableFuture<? extends Lane>> some = new ArrayList<>();
        while (some.size() < CONNECTS_AT_ONCE && lanes.size() + some.size() < count) {
          some.add(subject.connect());
        }
        for (CompletableFuture<? extends Lane> each : some) {
          lanes.add(await(each, "connecting to " + subject));
        }
      }
      return lanes;
    } catch (IOException | InterruptedException | RuntimeException e) {
      lanes.forEach(Lane::close);
      throw e;
    }
  }

  /** Waits for something, for a time. */
  public static <T> T await(CompletableFuture<T> future, String what)
      throws IOException, InterruptedException {
    try {
      return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(what + ": " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new IOException(what + ": no end after " + TIMEOUT_SECONDS + " s", e);
    }
  }

  private static CompletableFuture<Void> begin(List<Lane> lanes, Load load) {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    lanes.forEach(lane -> ends.add(lane.run(load)));
    return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
  }

  /** Writes every key once. */
  public void fill(Subject subject) throws IOException, InterruptedException {
    Load load = Load.filling(payload, FILLING_PIPELINE);
    List<Lane> lanes = open(subject, FILLING_CONNECTIONS);
    try {
      await(begin(lanes, load), "writing the keys to " + subject);
    } finally {
      lanes.forEach(Lane::close);
    }
    if (load.errors() > 0) {
      throw new IOException("writing the keys to " + subject + ": " + load.firstProblem());
    }
  }

  /** Has every one of some connections make one call. */
  public void once(List<Lane> lanes, Operation operation) throws IOException, InterruptedException {
    Load load = Load.single(payload, operation);
    await(begin(lanes, load), "one call on each connection");
    if (load.errors() > 0) {
      throw new IOException("one call on each connection: " + load.firstProblem());
    }
  }

  /**
   * Runs one closed loop: warm-up, measurement, end.
   *
   * @param pipeline how many requests each connection sends before it waits
   */
  public Figures run(
      Subject subject,
      Operation operation,
      int connections,
      int pipeline,
      double warmupSeconds,
      double seconds)
      throws InterruptedException {
    try (Running running = start(subject, operation, connections, pipeline)) {
      running.runFor(warmupSeconds);
      double serverCpu = subject.cpuNanos();
      double clientCpu = SYSTEM.getProcessCpuTime();
      var unused = running.cut();
      long start = System.nanoTime();
      running.runFor(seconds);
      Histogram latencies = running.cut();
      double took = (System.nanoTime() - start) / 1e9;
      clientCpu = SYSTEM.getProcessCpuTime() - clientCpu;
      serverCpu = subject.cpuNanos() - serverCpu;
      running.stop();
      return Figures.of(
          latencies, took, serverCpu, clientCpu, running.errors(), running.firstProblem());
    } catch (IOException e) {
      return Figures.failed(String.valueOf(e.getMessage()));
    }
  }

  /** Starts a closed loop that goes on until it is stopped. */
  public Running start(Subject subject, Operation operation, int connections, int pipeline)
      throws IOException, InterruptedException {
    Load load = Load.endless(payload, operation, pipeline);
    List<Lane> lanes = open(subject, connections);
    return new Running(load, lanes, begin(lanes, load));
  }

  /** A closed loop that goes on. */
  public static final class Running implements AutoCloseable {
    private final Load load;
    private final List<Lane> lanes;
    private final CompletableFuture<Void> end;

    private Running(Load load, List<Lane> lanes, CompletableFuture<Void> end) {
      this.load = load;
      this.lanes = lanes;
      this.end = end;
    }

    /** Returns the latencies since the last time this was asked. */
    public Histogram cut() {
      return load.cut();
    }

    /** Returns how many requests have failed so far. */
    public long errors() {
      return load.errors();
    }

    /** Returns why the first of them has, or null. */
    public @Nullable String firstProblem() {
      return load.firstProblem();
    }

    /** Waits for this time, and longer if a slow connection has not answered since the last cut. */
    public void runFor(double seconds) throws InterruptedException {
      sleep(seconds);
      long start = System.nanoTime();
      while (!load.isAnswered()
          && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
        sleep(0.005);
      }
    }

    /** Sends nothing more, and waits for what is under way. */
    public void stop() throws IOException, InterruptedException {
      load.stop();
      await(end, "the end of the load");
    }

    @Override
    public void close() {
      load.stop();
      lanes.forEach(Lane::close);
    }
  }

  private static void sleep(double seconds) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep((long) (seconds * 1e9));
  }
}
