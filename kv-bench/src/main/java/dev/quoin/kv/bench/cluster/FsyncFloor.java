package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.load.LoadMetrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Measures the latency of an fsync, which is the lower bound for a replicated write. One thread per
 * replica repeatedly appends a record to a separate file and syncs it.
 */
final class FsyncFloor {
  private static final long MAX_LATENCY_NANOS = 60_000_000_000L;

  /** The approximate number of bytes that a log record adds to its key and value. */
  private static final int FRAMING_BYTES = 64;

  private FsyncFloor() {}

  /** Runs the measurement in a directory, which should be on the same disk as the stores. */
  static LoadMetrics run(Path directory, int writers, int recordBytes, double seconds)
      throws IOException, InterruptedException {
    ConcurrentHistogram latencies = new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
    ExecutorService threads = Executors.newFixedThreadPool(writers);
    try {
      long end = System.nanoTime() + (long) (seconds * 1e9);
      List<CompletableFuture<Void>> all = new ArrayList<>();
      for (int i = 0; i < writers; i++) {
        Path file = directory.resolve("fsync-" + i);
        all.add(
            CompletableFuture.runAsync(
                () -> write(file, recordBytes + FRAMING_BYTES, end, latencies), threads));
      }
      all.forEach(CompletableFuture::join);
    } finally {
      threads.shutdown();
    }
    return LoadMetrics.of(latencies, seconds, Double.NaN, Double.NaN, 0, null);
  }

  private static void write(Path file, int bytes, long end, ConcurrentHistogram latencies) {
    ByteBuffer content = ByteBuffer.allocateDirect(bytes);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (long start = System.nanoTime(); start - end < 0; ) {
        channel.write(content.clear());
        channel.force(false);
        long now = System.nanoTime();
        latencies.recordValue(Math.min(now - start, MAX_LATENCY_NANOS));
        start = now;
      }
      Files.delete(file);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
