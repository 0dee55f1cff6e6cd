package dev.quoin.kv.bench;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that run stores in child processes. */
public final class ProcessOptions {
  @Option(names = "--heap", description = "Heap size of each process, as for -Xmx (default: 512m).")
  String heap = "512m";

  @Option(
      names = "--data",
      description = "Directory for temporary data (default: the current directory).")
  @Nullable Path data;

  public void validate(BenchCommand command) {
    command.checkHeap(heap);
  }

  public String heap() {
    return heap;
  }

  /** Returns the parent of the temporary directory, or null for the current directory. */
  public @Nullable Path data() {
    return data;
  }
}
