package dev.quoin.kv.server;

import com.sun.management.OperatingSystemMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Metrics of the node's build, process, JVM and data disk. */
final class ProcessMetrics implements AutoCloseable {
  private static final double NANOS = 1e9;

  private final JvmGcMetrics pauses = new JvmGcMetrics();

  private ProcessMetrics() {}

  static ProcessMetrics in(MeterRegistry registry, Path data) {
    ProcessMetrics metrics = new ProcessMetrics();
    Gauge.builder("quoin.build.info", () -> 1)
        .description("Versions of Quoin and Java")
        .tag("version", NodeFacts.version())
        .tag("java", Runtime.version().toString())
        .register(registry);
    // Micrometer's built-in meter reports nanoseconds rather than seconds.
    FunctionCounter.builder(
            "process.cpu",
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class),
            system -> system.getProcessCpuTime() / NANOS)
        .baseUnit("seconds")
        .description("CPU time used by the process")
        .register(registry);
    Stream.<MeterBinder>of(
            metrics.pauses,
            new JvmMemoryMetrics(),
            new JvmThreadMetrics(),
            new UptimeMetrics(),
            new FileDescriptorMetrics())
        .forEach(binder -> binder.bindTo(registry));
    // Micrometer's binder would publish the directory's path to anyone who can scrape.
    File directory = data.toFile();
    Gauge.builder("disk.free", directory::getUsableSpace)
        .tag("path", "data")
        .baseUnit("bytes")
        .description("Usable space on the data disk")
        .register(registry);
    Gauge.builder("disk.total", directory::getTotalSpace)
        .tag("path", "data")
        .baseUnit("bytes")
        .description("Size of the data disk")
        .register(registry);
    return metrics;
  }

  @Override
  public void close() {
    pauses.close();
  }
}
