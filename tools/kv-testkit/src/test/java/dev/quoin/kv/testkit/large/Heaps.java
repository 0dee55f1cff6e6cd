package dev.quoin.kv.testkit.large;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import javax.management.JMException;
import javax.management.ObjectName;

/** Measures the heap of this JVM. */
final class Heaps {
  private static final int HISTOGRAM_LINES = 16;

  private Heaps() {}

  /** Returns the bytes that survive a full collection, without what is allocated afterwards. */
  static long liveBytes() {
    System.gc();
    long bytes = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getType() == MemoryType.HEAP) {
        bytes += pool.getCollectionUsage().getUsed();
      }
    }
    return bytes;
  }

  static void printHistogram() {
    try {
      Object histogram =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
      histogram.toString().lines().limit(HISTOGRAM_LINES).forEach(System.err::println);
    } catch (JMException e) {
      System.err.println("cannot take a class histogram: " + e);
    }
  }
}
