package dev.quoin.kv.bench.run;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Measures the CPU time of this process and, from {@code /proc/stat}, of all others. */
public final class CpuTime {
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final Path STAT = Path.of("/proc/stat");

  /**
   * The unit of {@code /proc/stat} in nanoseconds. It does not depend on the kernel's tick rate.
   */
  private static final double STAT_NANOS = 1e7;

  private CpuTime() {}

  public static long processNanos() {
    return SYSTEM.getProcessCpuTime();
  }

  /**
   * Returns the CPU time of the whole machine, including the kernel but excluding this process. On
   * an otherwise idle machine this is the CPU time of the servers. Returns NaN if {@code
   * /proc/stat} is unavailable.
   */
  public static double othersNanos() {
    try (Stream<String> lines = Files.lines(STAT)) {
      // cpu user nice system idle iowait irq softirq …
      String[] words = lines.findFirst().orElse("").split("\\s+", 12);
      double busy = 0;
      for (int word : new int[] {1, 2, 3, 6, 7}) {
        busy += Double.parseDouble(words[word]);
      }
      return busy * STAT_NANOS - SYSTEM.getProcessCpuTime();
    } catch (IOException e) {
      return Double.NaN;
    }
  }
}
