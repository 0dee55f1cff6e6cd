package dev.quoin.kv.bench.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory for child processes. It is removed on close and on Ctrl-C, which also kills
 * the child processes.
 */
public final class ScratchDirectory implements AutoCloseable {
  private final Path path;
  private final Thread hook = new Thread(this::abort);

  private ScratchDirectory(Path path) {
    this.path = path;
  }

  /** Creates a scratch directory in {@code parent}, or in the current directory if it is null. */
  public static ScratchDirectory in(@Nullable Path parent) throws IOException {
    ScratchDirectory scratch;
    try {
      scratch = new ScratchDirectory(Directories.temporary(parent));
    } catch (IOException e) {
      throw new IOException(
          "cannot create the data directory (" + e + "); choose another location with --data", e);
    }
    Runtime.getRuntime().addShutdownHook(scratch.hook);
    return scratch;
  }

  public Path path() {
    return path;
  }

  private void abort() {
    List<ProcessHandle> children = ProcessHandle.current().children().toList();
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    children.forEach(child -> child.onExit().join());
    try {
      Directories.remove(path);
    } catch (IOException | UncheckedIOException e) {
      System.err.println("cannot remove " + path + ": " + e);
    }
  }

  @Override
  public void close() throws IOException {
    Directories.remove(path);
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, so the hook is already running.
    }
  }
}
