package dev.quoin.kv.bench.run;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;

/** Measures the memory and the disk traffic of this process. What is unknown is NaN. */
public final class ProcessUsage {
  /** The heap in use after a garbage collection, and the resident memory without mapped files. */
  public record Memory(double heapBytes, double anonymousBytes) {
    /** Adds the growth of the process since this measurement to a result. */
    public Result addGrowthTo(Result result) throws IOException {
      Memory now = memory();
      // The whole heap is resident from the start, so only native memory adds to the second.
      return result
          .with(Metric.HEAP, Math.max(0, now.heapBytes - heapBytes))
          .with(Metric.NATIVE, Math.max(0, now.anonymousBytes - anonymousBytes));
    }
  }

  private ProcessUsage() {}

  public static Memory memory() throws IOException {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    return new Memory(
        (double) memory.getHeapMemoryUsage().getUsed(),
        ChildProcess.anonymousBytes(ProcessHandle.current().pid()));
  }

  /**
   * Returns the memory that the C library keeps for reuse to the system, where that is possible.
   */
  public static void trimNativeMemory() throws JMException {
    ManagementFactory.getPlatformMBeanServer()
        .invoke(
            new ObjectName("com.sun.management:type=DiagnosticCommand"),
            "systemTrimNativeHeap",
            null,
            null);
  }

  /** Returns what all threads have read from the disk. */
  public static double bytesRead() {
    return counter("read_bytes:");
  }

  /** Returns what all threads have sent to the disk, without pages that were deleted before. */
  public static double bytesWritten() {
    return counter("write_bytes:") - counter("cancelled_write_bytes:");
  }

  private static double counter(String name) {
    try {
      return Files.readAllLines(Path.of("/proc/self/io")).stream()
          .filter(line -> line.startsWith(name))
          .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException notLinux) {
      return Double.NaN;
    }
  }
}
