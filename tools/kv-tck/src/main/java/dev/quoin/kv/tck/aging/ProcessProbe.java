package dev.quoin.kv.tck.aging;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures a JVM on this machine through {@code /proc}, {@code du} and {@code jcmd}.
 *
 * @param pid the process
 * @param directory the directory of its store
 */
public record ProcessProbe(long pid, Path directory) {
  /** Measures the footprint, which causes a full collection in the process. */
  public Footprint footprint() throws IOException, InterruptedException {
    long kib = number("^(\\d+)\\s", "du", "-sk", directory.toString());
    long heap;
    long direct = Footprint.UNKNOWN;
    if (pid == ProcessHandle.current().pid()) {
      System.gc();
      heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
      direct =
          ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
              .filter(pool -> pool.getName().equals("direct"))
              .mapToLong(BufferPoolMXBean::getTotalCapacity)
              .sum();
    } else {
      String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
      heap = number("\nTotal +\\d+ +(\\d+)", jcmd, Long.toString(pid), "GC.class_histogram");
    }
    boolean hasProc = Files.exists(proc("maps"));
    return new Footprint(
        kib == Footprint.UNKNOWN ? kib : kib << 10,
        heap,
        direct,
        hasProc ? mappings().size() : Footprint.UNKNOWN,
        hasProc ? list("task").size() : Footprint.UNKNOWN,
        hasProc ? list("fd").size() : Footprint.UNKNOWN);
  }

  /** Returns the files of the store that the process has mapped or open. */
  List<String> heldFiles() throws IOException {
    if (!Files.exists(proc("maps"))) {
      return List.of();
    }
    List<String> held = new ArrayList<>(mappings());
    for (Path descriptor : list("fd")) {
      try {
        Path file = Files.readSymbolicLink(descriptor);
        if (file.startsWith(directory.toRealPath())) {
          held.add(file.toString());
        }
      } catch (NoSuchFileException e) {
        // The descriptor was closed after the listing.
      }
    }
    return held;
  }

  private List<String> mappings() throws IOException {
    String prefix = directory.toRealPath() + "/";
    try (Stream<String> lines = Files.lines(proc("maps"))) {
      return lines.filter(line -> line.contains(prefix)).toList();
    }
  }

  private List<Path> list(String name) throws IOException {
    try (Stream<Path> files = Files.list(proc(name))) {
      return files.toList();
    }
  }

  private Path proc(String name) {
    return Path.of("/proc", Long.toString(pid), name);
  }

  /** Runs a command and returns the number that the pattern captures from its output. */
  private static long number(String pattern, String... command)
      throws IOException, InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    } catch (IOException e) {
      return Footprint.UNKNOWN; // The tool is not installed.
    }
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor();
      Matcher found = Pattern.compile(pattern).matcher(output);
      return found.find() ? Long.parseLong(found.group(1)) : Footprint.UNKNOWN;
    } finally {
      process.destroy();
    }
  }
}
