package dev.quoin.kv.bench.run;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs operations on one or more threads and measures them.
 *
 * <p>Each thread works in chunks. It prepares the keys and values for a few hundred operations,
 * then runs them, reading the clock once per operation (about 25 ns, included in each latency). The
 * time, CPU time and allocations of preparing and verifying are not counted. With one thread, the
 * rate is based on the time spent in operations. With several, whose own times are not meaningful
 * on shared cores, it is based on wall-clock time, minus each core's share of the preparation.
 */
public final class Phase {
  /** The operations of one thread. */
  public interface Operations {
    /** Prepares the inputs of operation {@code index} and stores them in {@code slot}. */
    default void prepare(int slot, long index) {}

    /** Runs the operation that was prepared in {@code slot}. */
    void run(int slot) throws IOException;

    /** Checks the outcome of the operation that ran in {@code slot}. */
    default void verify(int slot) {}

    /**
     * Takes the times of the operation in {@code slot}, and returns its latency.
     *
     * @param began the {@link System#nanoTime} before {@link #run}
     * @param ended that after it
     */
    default long latency(int slot, long began, long ended) {
      return ended - began;
    }
  }

  /** The largest chunk. */
  public static final int CHUNK = 512;

  /** A count or a time in nanoseconds that is never reached. */
  public static final long FOREVER = Long.MAX_VALUE / 4;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final int threads;
  private final int chunk;
  private final long capNanos;
  private final AtomicBoolean stop = new AtomicBoolean();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /**
   * Creates a phase.
   *
   * @param chunk the number of operations that a thread prepares at once
   * @param capNanos the time after which threads stop
   */
  public Phase(int threads, int chunk, long capNanos) {
    this.threads = threads;
    this.chunk = chunk;
    this.capNanos = capNanos;
  }

  /** Stops each thread after its current chunk. */
  public void stop() {
    stop.set(true);
  }

  /** Runs {@code count} operations, distributed round-robin across the threads. */
  public Totals run(long count, IntFunction<Operations> maker)
      throws IOException, InterruptedException {
    long gcBefore = gcMillis();
    long cpuBefore = CpuTime.processNanos();
    List<Worker> workers =
        IntStream.range(0, threads).mapToObj(i -> new Worker(i, count, maker.apply(i))).toList();
    CompletableFuture<Long> start = new CompletableFuture<>();
    List<Thread> others = new ArrayList<>();
    for (Worker worker : workers.subList(1, threads)) {
      Thread thread = new Thread(() -> worker.run(start.join()), "bench");
      thread.start();
      others.add(thread);
    }
    start.complete(System.nanoTime());
    workers.get(0).run(start.join());
    for (Thread thread : others) {
      thread.join();
    }
    long wall = System.nanoTime() - start.join();
    Throwable thrown = failure.get();
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown instanceof IOException failed) {
      throw failed;
    } else if (thrown != null) {
      throw (RuntimeException) thrown;
    }
    long cpu = CpuTime.processNanos() - cpuBefore;
    return Totals.of(workers, wall, cpu, gcMillis() - gcBefore);
  }

  private static long gcMillis() {
    long millis = 0;
    for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
      // Count only pauses. Concurrent collection is included in the CPU time.
      if (!bean.getName().contains("Concurrent") && !bean.getName().contains("Cycles")) {
        millis += Math.max(0, bean.getCollectionTime());
      }
    }
    return millis;
  }

  private final class Worker {
    private final int number;
    private final long count;
    private final Operations operations;
    private final Histogram latencies = new Histogram(3);
    private final long[] clock = new long[chunk + 1];
    private long done;
    private long busyNanos;
    private long allocatedBytes;
    private long preparingCpuNanos;

    Worker(int number, long count, Operations operations) {
      this.number = number;
      this.count = count;
      this.operations = operations;
    }

    void run(long start) {
      try {
        work(start);
      } catch (IOException | RuntimeException | Error e) {
        failure.compareAndSet(null, e);
        stop.set(true);
      }
    }

    private void work(long start) throws IOException {
      long index = number;
      long last = start;
      while (index < count && !stop.get() && last - start < capNanos) {
        long cpu = THREADS.getCurrentThreadCpuTime();
        int size = 0;
        for (; size < chunk && index < count; size++, index += threads) {
          operations.prepare(size, index);
        }
        preparingCpuNanos += THREADS.getCurrentThreadCpuTime() - cpu;
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        clock[0] = System.nanoTime();
        int ran = 0;
        do {
          operations.run(ran);
          last = System.nanoTime();
          clock[++ran] = last;
        } while (ran < size && last - start < capNanos);
        allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - allocated;
        busyNanos += last - clock[0];
        done += ran;
        cpu = THREADS.getCurrentThreadCpuTime();
        for (int slot = 0; slot < ran; slot++) {
          operations.verify(slot);
          latencies.recordValue(operations.latency(slot, clock[slot], clock[slot + 1]));
        }
        preparingCpuNanos += THREADS.getCurrentThreadCpuTime() - cpu;
      }
    }
  }

  /** The totals across all threads. */
  public record Totals(
      long calls,
      double seconds,
      long allocatedBytes,
      double gcShare,
      long cpuNanos,
      Histogram latencies) {
    private static Totals of(List<Worker> workers, long wall, long cpu, long gcMillis) {
      Histogram all = new Histogram(3);
      long calls = 0;
      long allocated = 0;
      long preparing = 0;
      for (Worker worker : workers) {
        all.add(worker.latencies);
        calls += worker.done;
        allocated += worker.allocatedBytes;
        preparing += worker.preparingCpuNanos;
      }
      int cores = Math.min(workers.size(), Runtime.getRuntime().availableProcessors());
      double nanos =
          workers.size() == 1 ? workers.get(0).busyNanos : Math.max(1, wall - preparing / cores);
      return new Totals(
          calls,
          nanos / 1e9,
          allocated,
          gcMillis * 1e6 / Math.max(1, wall),
          Math.max(0, cpu - preparing),
          all);
    }

    /** Returns the totals of this phase and another. */
    public Totals plus(Totals other) {
      Histogram both = latencies.copy();
      both.add(other.latencies);
      double total = seconds + other.seconds;
      return new Totals(
          calls + other.calls,
          total,
          allocatedBytes + other.allocatedBytes,
          total == 0 ? 0 : (gcShare * seconds + other.gcShare * other.seconds) / total,
          cpuNanos + other.cpuNanos,
          both);
    }

    /** Returns these totals without time that a single thread has spent on checks. */
    public Totals minus(long nanos) {
      return new Totals(
          calls,
          seconds - nanos / 1e9,
          allocatedBytes,
          gcShare,
          Math.max(0, cpuNanos - nanos),
          latencies);
    }

    /**
     * Returns the metrics.
     *
     * @param perCall the number of operations per call
     * @param returnedBytes the size of the array that one operation returns, including header and
     *     padding
     */
    public Result result(int perCall, double returnedBytes) {
      double operations = calls == 0 ? Double.NaN : (double) calls * perCall;
      return Result.EMPTY
          .with(Metric.RATE, operations / seconds)
          .withLatencies(latencies)
          .with(Metric.P999, Result.micros(latencies, 99.9))
          .with(Metric.ALLOCATED, allocatedBytes / operations)
          .with(Metric.BEYOND_VALUE, Math.max(0, allocatedBytes / operations - returnedBytes))
          .with(Metric.GC_SHARE, gcShare)
          .with(Metric.CPU, cpuNanos / operations / 1e3)
          .with(Metric.MEASURED, operations);
    }
  }
}
