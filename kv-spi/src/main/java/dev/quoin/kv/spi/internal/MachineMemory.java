package dev.quoin.kv.spi.internal;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The memory that this process may use outside its heap. The first call loads the management
 * classes, which would slow down a short program.
 */
public final class MachineMemory {
  /** Stands for an amount that the JVM or the system does not report. */
  private static final long UNLIMITED = Long.MAX_VALUE;

  private static final boolean CAN_ASK =
      ModuleLayer.boot().findModule("jdk.management").isPresent();

  private MachineMemory() {}

  /** Returns the memory of the machine or container, or {@code -XX:MaxRAM} if that is less. */
  public static long totalBytes() {
    long reported =
        CAN_ASK && ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean os
            ? os.getTotalMemorySize()
            : UNLIMITED;
    long flag = givenFlag("MaxRAM");
    return flag > 0 ? Math.min(flag, reported) : reported;
  }

  /** Returns the memory that the heap and other processes leave for the page cache. */
  public static long cacheBytes() {
    return Math.clamp(totalBytes() - Runtime.getRuntime().totalMemory(), 0, availableBytes());
  }

  /** The JDK reports only free memory, which excludes the page cache. */
  private static long availableBytes() {
    try {
      return Files.readAllLines(Path.of("/proc/meminfo")).stream()
          .filter(line -> line.startsWith("MemAvailable:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .findFirst()
          .orElse(UNLIMITED);
    } catch (IOException notLinux) {
      return UNLIMITED;
    }
  }

  /** Returns the value of a numeric flag that the JVM was given, or else 0. */
  static long givenFlag(String name) {
    if (!CAN_ASK) {
      return 0;
    }
    try {
      var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      VMOption option = vm == null ? null : vm.getVMOption(name);
      return option == null
              || option.getOrigin() == VMOption.Origin.DEFAULT
              || option.getOrigin() == VMOption.Origin.ERGONOMIC
          ? 0
          : Long.parseLong(option.getValue());
    } catch (IllegalArgumentException notHotSpot) {
      return 0;
    }
  }
}
